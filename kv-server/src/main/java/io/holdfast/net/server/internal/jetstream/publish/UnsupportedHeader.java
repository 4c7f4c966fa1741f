package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import java.util.List;

/**
 * A publish header that requests an unsupported feature. Such a publish is rejected instead of
 * being stored as an ordinary message.
 */
record UnsupportedHeader(String name, ApiError error) {
  private static final List<UnsupportedHeader> ALL =
      List.of(
          refused("Nats-Schedule", 10188, "message schedules is disabled"),
          refused("Nats-Incr", 10168, "message counters is disabled"),
          refused(SourceEntryMapper.SOURCE, 10227, "message stream source header is not allowed"));

  private static UnsupportedHeader refused(String name, int errCode, String description) {
    return new UnsupportedHeader(name, new ApiError(400, errCode, description));
  }

  /** Throws the error of the first unsupported header present. */
  static void rejectIfPresent(PublishHeaders headers) {
    for (UnsupportedHeader each : ALL) {
      if (headers.has(each.name())) {
        throw each.error();
      }
    }
  }
}
