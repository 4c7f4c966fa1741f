package io.holdfast.kv.internal;

import java.time.Duration;

/** The equivalents of {@link Math#min} and {@link Math#max} for durations. */
public final class Durations {
  private Durations() {}

  public static Duration min(Duration one, Duration other) {
    return one.compareTo(other) <= 0 ? one : other;
  }

  public static Duration max(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
