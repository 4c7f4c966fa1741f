package io.holdfast.net.jetstream;

import java.util.List;

/**
 * A publish header that requests an unsupported feature. Such a publish is rejected instead of being stored as an ordinary message.
 */
record UnservedHeader(String name, ApiError error) {
  private static final List<UnservedHeader> ALL =
      List.of(
          refused("Nats-Schedule", 10188, "message schedules is disabled"),
          refused("Nats-Incr", 10168, "message counters is disabled"),
          refused(CopiedEntry.SOURCE, 10227, "message stream source header is not allowed"));

  private static UnservedHeader refused(String name, int errCode, String description) {
    return new UnservedHeader(name, new ApiError(400, errCode, description));
  }

  /**
 * Throws the error of the first unsupported header present.
 */
  static void refuseIn(PublishHeaders headers) {
    for (UnservedHeader each : ALL) {
      if (headers.has(each.name())) {
        throw each.error();
      }
    }
  }
}
