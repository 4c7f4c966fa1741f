package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * The form of {@code INFO} that names the buckets whose locks the user may read. Unlike a listing
 * of all buckets, it needs no further right.
 */
public final class LockBuckets {
  private static final String FIELD = "lock_buckets";

  private LockBuckets() {}

  /** Encodes the request. */
  public static Bytes request() {
    return JsonBody.of(body -> body.number("v", Version.CURRENT).flag(FIELD, true));
  }

  /** Decodes the reply. It has no names if there are too many, or if the server is of 0.12.0. */
  public static List<String> read(JsonFields reply) {
    return reply.has(FIELD) ? reply.texts(FIELD) : List.of();
  }

  public static boolean isRequest(JsonFields request) {
    return request.flag(FIELD);
  }

  /** Encodes the reply. */
  public static Bytes reply(List<String> names) {
    return JsonBody.of(body -> body.texts(FIELD, names));
  }
}
