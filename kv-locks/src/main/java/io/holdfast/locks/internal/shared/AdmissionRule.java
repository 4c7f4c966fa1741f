package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a shared lock admits another holder. It provides the transaction's conditions, and a
 * local prediction that avoids writes that would fail. Confined to the session's mailbox.
 */
interface AdmissionRule {
  /** Returns whether {@link #conditions} is available without reading the store. */
  default boolean isKnown() {
    return true;
  }

  /** Returns the number of keys that one hold occupies. */
  default int permits() {
    return 1;
  }

  /** Returns a key that is equal for the rules of one lock that admit in the same way. */
  default Object kind() {
    return this;
  }

  /** Explains why a waiter is blocked, for error messages. */
  String blockedReason();

  /** Returns the conditions for admitting another holder. */
  List<Condition> conditions();

  /** Returns the prefixes of the keys that can block admission. */
  List<String> blockers();

  /** Returns whether one more holder is admitted while that many blocking keys are live. */
  boolean admits(long blockers);

  /**
   * Returns the filters that the first waiter watches while {@code blocker} and others block it.
   */
  default List<String> toWatch(Entry blocker) {
    return List.of(blocker.key());
  }

  /** Adds this rule's headers to a hold or ticket. */
  default Operation.Put label(Operation.Put put) {
    return put;
  }

  /**
   * Updates the capacity from a snapshot.
   *
   * @return a transaction that must be committed before admission, or null
   * @throws io.holdfast.kv.HoldfastException if the stored capacity differs from the caller's
   */
  default @Nullable Transaction update(SharedQueueSnapshot line) {
    return null;
  }

  /** Admits a reader while no writer holds the lock. */
  static AdmissionRule toRead(SharedKeys keys) {
    return new Exclusion(
        List.of(keys.writers()), "a writer holds it, or there are earlier waiters");
  }

  /** Admits a reader while no writer holds the lock and no preferred writer waits. */
  static AdmissionRule toReadAfterWriters(SharedKeys keys) {
    return new Exclusion(
        List.of(keys.writers(), keys.passing()),
        "a writer holds it or waits, or there are earlier waiters");
  }

  /** Admits a writer while there are no holders. */
  static AdmissionRule toWrite(SharedKeys keys) {
    return new Exclusion(
        List.of(keys.held()),
        "it is held or has earlier waiters; readers in this process must release it too");
  }

  /** Admits a holder only while no key under {@code blockers} is live. */
  record Exclusion(List<String> blockers, String blockedReason) implements AdmissionRule {
    @Override
    public List<Condition> conditions() {
      return blockers.stream()
          .<Condition>map(prefix -> new Condition.NewestUnder(prefix, 0))
          .toList();
    }

    @Override
    public boolean admits(long live) {
      return live == 0;
    }
  }
}
