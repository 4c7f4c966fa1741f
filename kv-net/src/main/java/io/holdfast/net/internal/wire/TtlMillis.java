package io.holdfast.net.internal.wire;

import io.holdfast.kv.Ttl;
import io.holdfast.net.internal.json.JsonFields;

/**
 * Converts TTLs to and from milliseconds on the wire, where 0 means unset and -1 means never
 * expire.
 */
public final class TtlMillis {
  private static final long NANOS = 1_000_000;

  private TtlMillis() {}

  /** Converts a TTL to milliseconds, rounding up so that nothing expires early (guarantee G25). */
  public static long of(Ttl ttl) {
    return ttl.isFinite() ? (ttl.nanos() - 1) / NANOS + 1 : ttl.nanos();
  }

  /** Converts a wire value to a TTL. */
  public static Ttl toTtl(long millis) {
    if (millis <= 0) {
      return new Ttl(millis);
    }
    return new Ttl(millis > Long.MAX_VALUE / NANOS ? Long.MAX_VALUE : millis * NANOS);
  }

  static Ttl read(JsonFields fields) {
    return read(fields, "ttl_ms");
  }

  static Ttl read(JsonFields fields, String name) {
    long millis = fields.number(name, 0);
    if (millis < -1) {
      throw fields.wrong(name, "-1, 0 or positive");
    }
    return toTtl(millis);
  }
}
