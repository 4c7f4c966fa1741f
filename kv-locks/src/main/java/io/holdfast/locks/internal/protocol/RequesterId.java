package io.holdfast.locks.internal.protocol;

import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * Identifies the thread that requests a lock. It forms the first half of each attempt ID, which
 * lets other processes detect deadlocks.
 *
 * @param mark a unique 64-bit value, or 0 for an anonymous requester
 */
public record RequesterId(long mark) {
  /** The requester of asynchronous calls, which block no thread. */
  public static final RequesterId UNKNOWN = new RequesterId(0);

  private static final long PROCESS = ThreadLocalRandom.current().nextLong();

  /** An odd multiplier, so that distinct threads get distinct IDs. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private static final int DIGITS = 16;

  public static RequesterId thisThread() {
    return of(PROCESS, Thread.currentThread().threadId());
  }

  /** Derives the ID of a thread from its process's random ID. */
  static RequesterId of(long process, long thread) {
    return new RequesterId(process + thread * SPREAD);
  }

  /** Returns the prefix of this requester's attempt IDs. */
  public String digits() {
    return HexFormat.of().toHexDigits(mark);
  }

  /** Returns a new 128-bit attempt ID. */
  public String newId(RandomGenerator random) {
    var hex = HexFormat.of();
    long first = mark == 0 ? random.nextLong() : mark;
    return hex.toHexDigits(first) + hex.toHexDigits(random.nextLong());
  }

  /** Extracts the requester from an attempt ID, or returns {@link #UNKNOWN} if it is malformed. */
  public static RequesterId of(String attempt) {
    try {
      return new RequesterId(
          Long.parseUnsignedLong(attempt, 0, Math.min(DIGITS, attempt.length()), 16));
    } catch (NumberFormatException foreign) {
      return UNKNOWN;
    }
  }
}
