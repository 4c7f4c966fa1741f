package io.holdfast.locks;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * When one more may hold something: as conditions of the write that admits it, and as a guess from
 * what was read, which spares a vain write. Confined to the session's mailbox.
 */
interface Room {
  /** Whether {@link #conditions} can be told without a look at the store. */
  default boolean isKnown() {
    return true;
  }

  /** Why there may be none, for error texts. */
  String obstacle();

  /** What must be true for one more holder. */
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
   * Learns how many may hold it.
   *
   * @return what has to be written before anybody is admitted; null: nothing
   * @throws io.holdfast.kv.HoldfastException when the store says something else than the caller
   */
  default @Nullable Transaction learn(SharedLine line) {
    return null;
  }

  /** Room for a reader: nobody writes. */
  static Room toRead(SharedKeys keys) {
    return new Exclusion(List.of(keys.writers()), "a writer holds it, or others wait before");
  }

  /** Room for a reader that lets all writers pass who want that: none of them writes or waits. */
  static Room toReadAfterWriters(SharedKeys keys) {
    return new Exclusion(
        List.of(keys.writers(), keys.passing()),
        "a writer holds it or waits, or others wait before");
  }

  /** Room for a writer: nobody reads or writes. */
  static Room toWrite(SharedKeys keys) {
    return new Exclusion(
        List.of(keys.held()),
        "others hold it or wait before; who reads, also in this process, has to release first");
  }

  /** Admits a holder only while no key under {@code blockers} is live. */
  record Exclusion(List<String> blockers, String obstacle) implements Room {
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
