package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A stream configuration field that buckets do not support. Setting it is an error, so that a
 * client never assumes it took effect.
 *
 * @param isSet tests whether a value differs from the default
 */
record UnsupportedField(String name, Predicate<Object> isSet) {
  private static final List<UnsupportedField> ALL =
      List.of(
          object("subject_transform"),
          object("consumer_limits"),
          flag("no_ack"),
          flag("discard_new_per_subject"),
          flag("allow_msg_counter"),
          flag("allow_msg_schedules"),
          flag("allow_batched"),
          above("max_msgs", 0),
          above("max_consumers", 0),
          above("first_seq", 1),
          new UnsupportedField(
              "persist_mode", value -> !value.equals("") && !value.equals("default")));

  /**
   * Rejects a configuration that sets an unsupported field.
   *
   * @throws ApiError 10052, naming the field
   */
  static void rejectIfPresent(JsonFields config) {
    for (UnsupportedField field : ALL) {
      Object value = config.raw(field.name());
      if (value != null && field.isSet().test(value)) {
        throw ApiError.invalidConfig(
            "'" + field.name() + "' is not supported: remove it from the configuration");
      }
    }
  }

  private static UnsupportedField object(String name) {
    return new UnsupportedField(
        name,
        value ->
            !(value instanceof List<?> list && list.isEmpty())
                && !(value instanceof Map<?, ?> map && map.isEmpty()));
  }

  private static UnsupportedField flag(String name) {
    return new UnsupportedField(name, value -> !value.equals(false));
  }

  private static UnsupportedField above(String name, long defaultValue) {
    return new UnsupportedField(
        name,
        value ->
            !(value instanceof Integer || value instanceof Long) || number(value) > defaultValue);
  }

  private static long number(Object value) {
    return ((Number) value).longValue();
  }
}
