package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.time.Duration;

/**
 * The stored size of a semaphore.
 *
 * @param permits the number of permits
 * @param named an earlier number that callers may also specify
 * @param anyNumber whether any number is accepted, because the earlier one is unknown
 * @param revision the revision of the entry, or 0 if there is none
 */
record SemaphoreSize(int permits, int named, boolean anyNumber, long revision) {
  /** The TTL of the entry of a semaphore that was never resized. */
  private static final Duration TEMPORARY = Duration.ofSeconds(15);

  private static final String ANY_NUMBER = "Semaphore-Any-Number";
  private static final String NAMED = "Semaphore-Named";

  /**
   * Decodes an entry.
   *
   * @throws InvalidArgumentException if its value is not a number
   */
  static SemaphoreSize of(Entry entry) {
    try {
      int permits = Integer.parseInt(entry.value().utf8());
      int named = entry.headers().first(NAMED).map(Integer::parseInt).orElse(permits);
      return new SemaphoreSize(
          permits, named, entry.headers().first(ANY_NUMBER).isPresent(), entry.revision());
    } catch (NumberFormatException damaged) {
      throw new InvalidArgumentException(
          "key '"
              + entry.key()
              + "' contains '"
              + entry.value().utf8()
              + "' instead of a number of permits: delete it to reset the semaphore",
          damaged);
    }
  }

  /** Creates the permanent entry of a resized semaphore. */
  static Transaction create(String key, int permits, int known) {
    // Without an entry, the number that other callers name is not known.
    return write(new Condition.KeyAbsent(key), key, permits, options(known, true));
  }

  /** Creates an entry that expires, so that an unused semaphore leaves nothing behind. */
  static Transaction createTemporary(String key, int permits) {
    return write(
        new Condition.KeyAbsent(key), key, permits, options(permits, false).ttl(TEMPORARY));
  }

  /** Replaces the temporary entry of a semaphore that has no holder and no waiter. */
  Transaction replaceUnused(SharedKeys keys, int number) {
    return Transaction.when(new Condition.KeyAt(keys.size(), revision))
        .and(new Condition.NewestUnder(keys.held(), 0))
        .and(new Condition.NewestUnder(keys.queue(), 0))
        .then(createTemporary(keys.size(), number).operations().get(0))
        .build();
  }

  /** Sets the size to {@code next}, and lets callers continue to specify the previous number. */
  Transaction change(String key, int next, int expected) {
    // Each instance of a deployment may repeat the resize.
    int previous = next == permits ? named : permits;
    int known = expected != next && isCalled(expected) ? expected : previous;
    return write(new Condition.KeyAt(key, revision), key, next, options(known, anyNumber));
  }

  private static WriteOptions options(int named, boolean anyNumber) {
    var headers = Headers.of(NAMED, Integer.toString(named));
    return WriteOptions.DEFAULT.headers(anyNumber ? headers.plus(ANY_NUMBER, "1") : headers);
  }

  private static Transaction write(
      Condition condition, String key, int permits, WriteOptions options) {
    return Transaction.when(condition)
        .then(options.put(key, Bytes.utf8(Integer.toString(permits))))
        .build();
  }

  boolean isCalled(int number) {
    return anyNumber || number == permits || number == named;
  }
}
