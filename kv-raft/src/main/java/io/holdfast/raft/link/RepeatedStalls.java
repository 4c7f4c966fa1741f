package io.holdfast.raft.link;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Decides when the stalls of a connection deserve a warning. Not thread-safe. */
final class RepeatedStalls {
  private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();

  private @Nullable Long lastStall;
  private @Nullable Long lastWarning;

  /** Records a stall. Returns true for the second within a minute, at most once a minute. */
  boolean warnsOf(long now) {
    boolean warn = isRecent(lastStall, now) && !isRecent(lastWarning, now);
    lastStall = now;
    if (warn) {
      lastWarning = now;
    }
    return warn;
  }

  /** Forgets the last stall, which had another explanation. */
  void reset() {
    lastStall = null;
  }

  private static boolean isRecent(@Nullable Long time, long now) {
    return time != null && now - time < PERIOD_NANOS;
  }
}
