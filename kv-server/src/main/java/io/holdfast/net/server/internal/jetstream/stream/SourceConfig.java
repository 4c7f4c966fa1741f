package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.BucketSource.Mapping;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SubjectTransform;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses and encodes the {@code sources} field of a stream configuration. Each source must map its
 * subjects into those of the target bucket.
 */
final class SourceConfig {
  private SourceConfig() {}

  /**
   * Parses the sources.
   *
   * @throws ApiError 10052 for an invalid source, or 10144 if one has both a filter and transforms
   */
  static List<BucketSource> read(StreamName stream, JsonFields config) {
    var sources = new ArrayList<BucketSource>();
    for (JsonFields source : config.objects("sources")) {
      sources.add(source(stream, source));
    }
    return sources;
  }

  private static BucketSource source(StreamName stream, JsonFields source) {
    String text = source.textOrEmpty("name");
    StreamName name = StreamName.ofStream(text);
    if (name == null || name.equals(stream)) {
      throw ApiError.invalidConfig("source '" + text + "' must be another key/value bucket");
    }
    if (!source.objectOrEmpty("external").isEmpty()) {
      throw ApiError.invalidConfig("source '" + text + "' is external, which is not supported");
    }
    List<JsonFields> mappings = source.objects("subject_transforms");
    String filter = source.textOrEmpty("filter_subject");
    if (!filter.isEmpty() && !mappings.isEmpty()) {
      throw new ApiError(
          400,
          10144,
          "source with multiple subject transforms cannot also have a single subject filter");
    }
    String time = source.textOrEmpty("opt_start_time");
    return new BucketSource(
        name.bucket(),
        mappings.isEmpty()
            ? List.of(sameKeys(stream, name, filter))
            : mappings.stream().map(mapping -> mapping(stream, name, mapping)).toList(),
        RequestBody.sequence(source, "opt_start_seq"),
        time.isEmpty() ? 0 : Math.max(0, Timestamps.parse(time)));
  }

  /** Parses the {@code mirror} field. */
  static BucketSource mirror(StreamName stream, JsonFields mirror) {
    if (!mirror.objects("subject_transforms").isEmpty()) {
      throw ApiError.invalidConfig(
          "a mirror keeps the keys of its origin: remove subject_transforms, or use a source");
    }
    return source(stream, mirror);
  }

  static Map<String, Object> mirrorJson(BucketSource origin) {
    Map<String, Object> json = json(origin);
    json.remove("subject_transforms");
    String filter = origin.mappings().get(0).source();
    if (!filter.equals(new StreamName(origin.bucket()).subjects())) {
      json.put("filter_subject", filter);
    }
    return json;
  }

  /** Returns the mapping for a source that has none: each matching key keeps its name. */
  private static Mapping sameKeys(StreamName stream, StreamName source, String filter) {
    String keys = filter.isEmpty() ? ">" : source.keyFilter(filter);
    if (keys == null) {
      throw ApiError.invalidConfig(
          "filter '" + filter + "' matches no subject of source '" + source + "'");
    }
    return new Mapping(source.prefix() + keys, stream.prefix() + keys);
  }

  private static Mapping mapping(StreamName stream, StreamName source, JsonFields mapping) {
    String from = mapping.textOrEmpty("src").isEmpty() ? ">" : mapping.textOrEmpty("src");
    String to = mapping.textOrEmpty("dest");
    try {
      if (SubjectTransform.of(from, to).range().startsWith(stream.prefix())) {
        return new Mapping(from, to);
      }
    } catch (InvalidArgumentException e) {
      throw ApiError.invalidConfig(
          "source '" + source + "' has an invalid subject transform: " + e.getMessage());
    }
    throw mappingMissing(stream, source);
  }

  private static ApiError mappingMissing(StreamName stream, StreamName source) {
    return ApiError.invalidConfig(
        "source '"
            + source
            + "' must have no filter_subject and needs subject_transforms that map to "
            + stream.subjects()
            + ", such as {\"src\":\""
            + source.subjects()
            + "\",\"dest\":\""
            + stream.subjects()
            + "\"}, because a bucket stores only its own subjects");
  }

  /**
   * Rejects sources that form a cycle.
   *
   * @throws ApiError 10052 if there is a cycle
   */
  static void refuseCycle(StoreView view, BucketConfig config) {
    if (formsCycle(view, config)) {
      throw ApiError.invalidConfig(
          "sources of bucket '"
              + config.name()
              + "' form a cycle: remove the source that leads back to this bucket");
    }
  }

  /** Returns whether the bucket is directly or indirectly its own source. */
  static boolean formsCycle(StoreView view, BucketConfig config) {
    var seen = new HashSet<String>();
    var next = new ArrayDeque<BucketSource>(config.sources());
    while (!next.isEmpty()) {
      String bucket = next.remove().bucket();
      if (bucket.equals(config.name())) {
        return true;
      }
      BucketView there = seen.add(bucket) ? view.bucket(bucket) : null;
      if (there != null) {
        next.addAll(there.config().sources());
      }
    }
    return false;
  }

  static List<Map<String, Object>> json(List<BucketSource> sources) {
    return sources.stream().map(SourceConfig::json).toList();
  }

  private static Map<String, Object> json(BucketSource source) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", new StreamName(source.bucket()).stream());
    if (source.startRevision() > 0) {
      json.put("opt_start_seq", source.startRevision());
    }
    if (source.startEpochNanos() > 0) {
      json.put("opt_start_time", Timestamps.format(source.startEpochNanos()));
    }
    json.put("subject_transforms", mappings(source));
    return json;
  }

  /** Returns the {@code subject_transforms} field of a response. */
  static List<Map<String, Object>> mappings(BucketSource source) {
    return source.mappings().stream()
        .map(mapping ->
            Map.<String, Object>of("src", mapping.source(), "dest", mapping.destination()))
        .toList();
  }
}
