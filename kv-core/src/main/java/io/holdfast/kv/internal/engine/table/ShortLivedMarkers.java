package io.holdfast.kv.internal.engine.table;

import java.util.concurrent.TimeUnit;

/** Defines which markers expire so soon that the quota exempts them. */
public final class ShortLivedMarkers {
  /** The longest TTL of an exempt marker. */
  public static final long MAX_TTL_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** The header bytes of a marker that are exempt; any excess counts like a value. */
  public static final int MAX_HEADER_BYTES = 256;

  private ShortLivedMarkers() {}

  /** Returns the exempt part of an entry's quota usage, which is 0 for a value. */
  public static long bytes(StoredEntry entry) {
    if (entry.isLive() || !entry.ttl().isFinite() || entry.ttl().nanos() > MAX_TTL_NANOS) {
      return 0;
    }
    int excess = Math.max(0, entry.headers().block().length() - MAX_HEADER_BYTES);
    return StateUsage.ofEntries(1, entry.size() - excess);
  }
}
