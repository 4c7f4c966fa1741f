package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.locks.internal.protocol.HoldKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.protocol.SharedKeys;

/**
 * The transactions of one attempt on a shared lock; see {@code docs/contributing/lock-protocol.md}.
 * They all fail once the attempt is sealed.
 *
 * @param record the contents of the ticket and the hold
 * @param own the keys of the hold
 * @param ticket the key of the ticket
 */
record SharedWrites(SharedKeys keys, LockRecord record, HoldKeys own, String ticket) {
  /** Acquires a hold if the rule admits it and there are no earlier waiters. */
  Transaction tryImmediate(AdmissionRule admission) {
    var take =
        Transaction.when(new Condition.KeyUntraced(ticket))
            .and(new Condition.NewestUnder(keys.line(), 0));
    admission.conditions().forEach(take::and);
    return putHold(take, admission).build();
  }

  /** Writes the hold's own key first, because its revision is the token. */
  private Transaction.Builder putHold(Transaction.Builder take, AdmissionRule admission) {
    take.then(admission.label(record.put(own.lock())));
    own.extraPermits().forEach(key -> take.then(admission.label(record.put(key))));
    return take;
  }

  /** Acquires a hold, ahead of any waiters, if the key {@code holding} is live. */
  Transaction takeBeside(String holding) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .and(new Condition.KeyLive(holding))
        .then(record.put(own.lock()))
        .build();
  }

  /** Writes the ticket. */
  Transaction queue(AdmissionRule admission) {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .then(admission.label(record.put(ticket)))
        .build();
  }

  /**
   * Acquires a hold if the rule admits it and the ticket at {@code ticketRevision} is the oldest.
   */
  Transaction acquireAsHead(long ticketRevision, AdmissionRule admission) {
    var take = Transaction.when(new Condition.OldestUnder(keys.line(), ticketRevision));
    admission.conditions().forEach(take::and);
    return putHold(take, admission).then(LockRecord.removeGranted(ticket)).build();
  }

  /**
   * Acquires a read hold for a live ticket. The caller adds the admission conditions, and must have
   * seen that no writer's ticket is older, which then stays true.
   */
  Transaction acquireAsReader() {
    return Transaction.when(new Condition.KeyLive(ticket))
        .then(record.put(own.lock()))
        .then(LockRecord.removeGranted(ticket))
        .build();
  }

  /** Returns whether the transaction failed because the size entry changed. */
  static boolean hasOtherSize(Transaction refused, Result.Refused why) {
    Condition failed = refused.conditions().get(why.conditionIndex());
    return failed instanceof Condition.KeyAt || failed instanceof Condition.KeyAbsent;
  }
}
