package io.holdfast.simulation.support;

import java.util.stream.LongStream;

/** The seeds of random tests. They are fixed, unless {@code -Dholdfast.seed.offset} shifts them. */
public final class Seeds {
  /** What every test adds to its seeds. */
  public static final int OFFSET = Integer.getInteger("holdfast.seed.offset", 0);

  private Seeds() {}

  /** Returns {@code -Dholdfast.seeds} or its synonym {@code -Dholdfast.schedules}, if set. */
  public static int count(int byDefault) {
    return Integer.getInteger(
        "holdfast.seeds", Integer.getInteger("holdfast.schedules", byDefault));
  }

  /** Returns {@code count} consecutive seeds, or only the one in {@code -Dholdfast.seed}. */
  public static LongStream range(int count) {
    Long single = Long.getLong("holdfast.seed");
    return single == null
        ? LongStream.rangeClosed(1, count).map(seed -> OFFSET + seed)
        : LongStream.of(single);
  }

  /** Returns the seed of a test that needs only one. */
  public static long first() {
    return Long.getLong("holdfast.seed", OFFSET + 1L);
  }

  /** Returns whether {@code -Dholdfast.seed} selects one seed, which is too few for statistics. */
  public static boolean isReplay() {
    return Long.getLong("holdfast.seed") != null;
  }
}
