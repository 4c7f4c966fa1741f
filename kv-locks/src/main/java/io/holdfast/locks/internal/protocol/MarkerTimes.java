package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Ttl;
import java.time.Duration;

/** The retention times of deletion markers; see {@code docs/contributing/lock-protocol.md}. */
public final class MarkerTimes {
  /** Long enough for a watch that reconnects. */
  private static final Duration SHORT = Duration.ofSeconds(5);

  /** Longer than any request can be in flight. */
  private static final Duration LONG = Duration.ofSeconds(30);

  /** The TTL of lock, lease and latch markers. */
  public static final Ttl MARKER = Ttl.of(SHORT);

  /** The TTL of a finished attempt's marker, which makes its delayed requests fail. */
  public static final Ttl SETTLING = Ttl.of(LONG);

  /** How long a {@link #SETTLING} marker is certain to exist, allowing for clock drift. */
  public static final Duration TRACEABLE = LONG.multipliedBy(2).dividedBy(3);

  /** The TTL of markers for expired keys. */
  public static final Duration EXPIRED = SHORT;

  private MarkerTimes() {}
}
