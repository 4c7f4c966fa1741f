package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/**
 * The reply to {@code STATUS}.
 *
 * @param incarnation distinguishes the bucket from earlier buckets of the same name
 * @param lastRevision the highest revision assigned so far
 * @param traceFloor the revision below which a watch cannot resume and must resync
 * @param leaseNowMillis an estimate of the store's lease clock
 * @param lockDelayMillis the rest of the bucket's own lock delay after a restore, or 0
 */
public record StatusReply(
    long incarnation,
    long lastRevision,
    long traceFloor,
    long leaseNowMillis,
    long lockDelayMillis) {
  /** Encodes this reply as JSON. */
  public Bytes toReply() {
    return toReply(-1);
  }

  /** Also reports the number of deleted keys, unless it is -1. */
  public Bytes toReply(long deletedKeys) {
    return JsonBody.of(body ->
        body.number("incarnation", incarnation)
            .number("last_revision", lastRevision)
            .number("trace_floor", traceFloor)
            .number("lease_now_ms", leaseNowMillis)
            .optionalNumber("lock_delay_ms", lockDelayMillis, 0)
            .optionalNumber("deleted_keys", deletedKeys, -1));
  }

  /** Decodes a successful reply. */
  public static StatusReply read(JsonFields fields) {
    return new StatusReply(
        fields.number("incarnation"),
        fields.number("last_revision"),
        fields.number("trace_floor"),
        fields.number("lease_now_ms", 0),
        fields.number("lock_delay_ms", 0));
  }
}
