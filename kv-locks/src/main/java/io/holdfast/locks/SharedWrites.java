package io.holdfast.locks;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;

/**
 * The transactions of one attempt on a shared lock; see {@code docs/lock-protocol.md}. They all
 * fail once the attempt is sealed.
 *
 * @param record the contents of the ticket and the hold
 * @param holder the key of the hold
 * @param ticket the key of the ticket
 */
record SharedWrites(SharedKeys keys, LockRecord record, String holder, String ticket) {
  /** Acquires a hold if the rule admits it and there are no earlier waiters. */
  Transaction takeAtOnce(Room room) {
    var take =
        Transaction.when(new Condition.KeyUntraced(ticket))
            .and(new Condition.NewestUnder(keys.line(), 0));
    room.conditions().forEach(take::and);
    return take.then(room.label(record.put(holder))).build();
  }

  /** Acquires a hold, ahead of any waiters, if the key {@code holding} is live. */
  Transaction takeBeside(String holding) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .and(new Condition.KeyLive(holding))
        .then(record.put(holder))
        .build();
  }

  /** Writes the ticket. */
  Transaction queue(Room room) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .then(room.label(record.put(ticket)))
        .build();
  }

  /**
   * Acquires a hold if the rule admits it and the ticket at {@code ticketRevision} is the oldest.
   */
  Transaction takeAsFirst(long ticketRevision, Room room) {
    var take = Transaction.when(new Condition.OldestUnder(keys.line(), ticketRevision));
    room.conditions().forEach(take::and);
    return take.then(room.label(record.put(holder))).then(LockRecord.removeGranted(ticket)).build();
  }

  /** Returns whether the transaction failed because the size entry changed. */
  static boolean hasOtherSize(Transaction refused, Result.Refused why) {
    return refused.conditions().get(why.conditionIndex()) instanceof Condition.KeyAt;
  }
}
