package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;

/**
 * The transactions of one mutex attempt; see "Acquiring" in {@code
 * docs/contributing/lock-protocol.md}. They all fail once the attempt is sealed.
 *
 * @param record the contents of the ticket and the lock entry
 * @param ticket the key of the attempt's ticket
 */
public record MutexWrites(LockKeys keys, LockRecord record, String ticket) {
  /** The index of the condition in {@link #tryImmediate} that fails if the lock is held. */
  private static final int HELD = 1;

  /** Acquires the lock if it is free and has no waiters. */
  public Transaction tryImmediate() {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .and(new Condition.KeyAbsent(keys.lock()))
        .and(new Condition.NewestUnder(keys.queue(), 0))
        .then(record.put(keys.lock()))
        .build();
  }

  /** Returns whether the lock had a holder, rather than only waiters. */
  public static boolean wasHeld(Result.Refused why) {
    return why.conditionIndex() == HELD;
  }

  /** Queues behind a holder, whose release finds the ticket. */
  public Transaction queueBehind() {
    return Transaction.when(new Condition.KeyUntraced(ticket))
        .and(new Condition.KeyLive(keys.lock()))
        .then(record.put(ticket))
        .build();
  }

  /** Returns whether the ticket was refused because an earlier request had written it. */
  public static boolean isQueued(Result.Refused why) {
    return why.conditionIndex() == 0;
  }

  /** Queues regardless of the lock's state. */
  public Transaction queue() {
    return Transaction.when(new Condition.KeyUntraced(ticket)).then(record.put(ticket)).build();
  }

  /** Acquires the free lock if the ticket at {@code ticketRevision} is the oldest. */
  public Transaction acquireAsHead(long ticketRevision) {
    return Transaction.when(new Condition.KeyAbsent(keys.lock()))
        .and(new Condition.OldestUnder(keys.queue(), ticketRevision))
        .then(record.put(keys.lock()))
        .then(LockRecord.removeGranted(ticket))
        .build();
  }

  /** Removes a ticket if it is unchanged. */
  public static Transaction remove(Entry found) {
    return Transaction.when(new Condition.KeyAt(found.key(), found.revision()))
        .then(new Operation.Delete(found.key(), Headers.NONE, MarkerTimes.SETTLING))
        .build();
  }
}
