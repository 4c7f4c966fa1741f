package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Republish;
import io.holdfast.kv.internal.SubjectTransform;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses and encodes the {@code republish} field of a stream configuration. */
final class RepublishConfig {
  private static final String ALL = ">";

  private RepublishConfig() {}

  /**
   * Returns the republish rule, or null if there is none. The source defaults to all subjects.
   *
   * @throws ApiError 10052 if the mapping is invalid or targets a bucket; republished messages
   *     reach only subscribers
   */
  static @Nullable Republish read(StreamName stream, JsonFields config) {
    JsonFields body = config.objectOrEmpty("republish");
    if (body.isEmpty()) {
      return null;
    }
    String source = body.textOrEmpty("src").isEmpty() ? ALL : body.textOrEmpty("src");
    String destination = body.textOrEmpty("dest");
    SubjectTransform transform;
    try {
      transform = SubjectTransform.of(source, destination);
    } catch (InvalidArgumentException e) {
      throw ApiError.invalidConfig(
          "stream configuration for republish with transform from '"
              + source
              + "' to '"
              + destination
              + "' is not valid: "
              + e.getMessage());
    }
    if (Subjects.overlap(transform.range(), stream.subjects())) {
      throw ApiError.invalidConfig("stream configuration for republish destination forms a cycle");
    }
    if (Subjects.overlap(transform.range(), StreamName.SUBJECT_ROOT + ALL)) {
      throw ApiError.invalidConfig(
          "republish destination '"
              + destination
              + "' overlaps the subjects of buckets: republished messages reach subscribers"
              + " only, so choose a subject outside $KV");
    }
    return new Republish(source, destination, body.flag("headers_only"));
  }

  static Map<String, Object> json(Republish republish) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("src", republish.source());
    json.put("dest", republish.destination());
    if (republish.headersOnly()) {
      json.put("headers_only", true);
    }
    return json;
  }
}
