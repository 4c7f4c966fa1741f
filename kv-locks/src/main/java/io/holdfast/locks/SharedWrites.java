package io.holdfast.locks;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;

/**
 * The transactions of one attempt to get a hold that others may have at the same time, as {@code
 * docs/lock-protocol.md} has them: each is void once the attempt was sealed. Immutable.
 *
 * @param record what the holder's key says once it is admitted
 * @param holder the holder's key
 * @param ticket the key of this attempt's ticket
 */
record SharedWrites(SharedKeys keys, LockRecord record, String holder, String ticket) {
  /** Takes what there is {@code room} for, if nobody waits before. */
  Transaction takeAtOnce(Room room) {
    var take =
        Transaction.when(new Condition.KeyUntraced(ticket))
            .and(new Condition.NewestUnder(keys.line(), 0));
    room.conditions().forEach(take::and);
    return take.then(room.label(record.put(holder))).build();
  }

  /** Takes what {@code holding} is live for, whoever waits. */
  Transaction takeBeside(String holding) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .and(new Condition.KeyLive(holding))
        .then(record.put(holder))
        .build();
  }

  /** Queues. */
  Transaction queue(Room room) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .then(room.label(record.put(ticket)))
        .build();
  }

  /** Takes what there is {@code room} for, as the first in line, at {@code ticketRevision}. */
  Transaction takeAsFirst(long ticketRevision, Room room) {
    var take = Transaction.when(new Condition.OldestUnder(keys.line(), ticketRevision));
    room.conditions().forEach(take::and);
    return take.then(room.label(record.put(holder))).then(LockRecord.removeGranted(ticket)).build();
  }

  /** Whether {@code refused} tells nothing of the room, as its size is not what it was. */
  static boolean hasOtherSize(Transaction refused, Result.Refused why) {
    return refused.conditions().get(why.conditionIndex()) instanceof Condition.KeyAt;
  }
}
