package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketConfig.StreamFlags;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Republish;
import io.holdfast.kv.StorageKind;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Converts between buckets and JetStream stream JSON (NATS ADR-8), where durations are nanoseconds.
 */
public final class StreamJson {
  static final String STREAM_PREFIX = "KV_";

  private static final String SERVER_METADATA = "_nats.";

  private StreamJson() {}

  public static String stream(String bucket) {
    return STREAM_PREFIX + bucket;
  }

  /** Returns the subject prefix of a bucket's keys. */
  public static String keyPrefix(String bucket) {
    return "$KV." + bucket + ".";
  }

  /** Encodes the body of {@code STREAM.CREATE} or {@code STREAM.UPDATE}. */
  static Bytes body(BucketConfig config) {
    return JsonBody.of(body -> {
      body.text("name", stream(config.name()));
      if (!config.description().isEmpty()) {
        body.text("description", config.description());
      }
      StreamFlags flags = config.flags();
      body.texts("subjects", List.of(keyPrefix(config.name()) + ">"))
          .text("retention", "limits")
          .number("max_consumers", -1)
          .number("max_msgs", -1)
          .number("max_msgs_per_subject", config.history())
          .number("max_bytes", config.maxBytes())
          .number("max_age", config.ttl().toNanos())
          .number("max_msg_size", config.maxValueBytes())
          .text("storage", config.storage() == StorageKind.FILE ? "file" : "memory")
          .number("num_replicas", config.replicas())
          .text("discard", flags.discardNew() ? "new" : "old")
          .number("duplicate_window", config.duplicateWindow().toNanos())
          .text("compression", config.compressed() ? "s2" : "none")
          .flag("allow_direct", flags.allowDirect())
          .flag("deny_delete", flags.denyDelete())
          .flag("deny_purge", flags.denyPurge())
          .flag("allow_rollup_hdrs", flags.allowRollup())
          .optionalFlag("allow_msg_ttl", flags.perKeyTtl())
          .optionalFlag("allow_atomic", flags.atomicBatches())
          .optionalNumber("subject_delete_marker_ttl", config.limitMarkerTtl().toNanos(), 0);
      if (!config.sources().isEmpty()) {
        body.objects("sources", config.sources(), StreamJson::source);
      }
      Republish republish = config.republish();
      if (republish != null) {
        body.object(
            "republish",
            rule ->
                rule.text("src", republish.source())
                    .text("dest", republish.destination())
                    .optionalFlag("headers_only", republish.headersOnly()));
      }
      if (!config.metadata().isEmpty()) {
        body.object("metadata", inner -> config.metadata().forEach(inner::text));
      }
    });
  }

  /**
   * Applies to the server's configuration only the fields that {@code wanted} changes. An update
   * replaces everything, so it would otherwise erase settings such as a mirror or a placement.
   */
  static Bytes update(JsonFields current, BucketConfig wanted) {
    Map<String, Object> before = JsonFields.parse(body(config(current))).toMap();
    Map<String, Object> after = JsonFields.parse(body(wanted)).toMap();
    Map<String, Object> merged = current.toMap();
    merged.keySet().removeIf(name -> before.containsKey(name) && !after.containsKey(name));
    after.forEach((name, value) -> {
      if (!value.equals(before.get(name))) {
        merged.put(name, value);
      }
    });
    return JsonBody.ofMap(merged);
  }

  /** Decodes the {@code config} object of a stream info. */
  static BucketConfig config(JsonFields config) {
    String name = config.text("name").substring(STREAM_PREFIX.length());
    Map<String, String> metadata =
        config
            .optionalObject("metadata")
            .map(JsonFields::textsByName)
            .orElse(Map.of())
            .entrySet()
            .stream()
            .filter(entry -> !entry.getKey().startsWith(SERVER_METADATA))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    return BucketConfig.builder(name)
        .description(config.optionalText("description").orElse(""))
        .history(
            (int)
                Math.max(
                    1,
                    Math.min(BucketConfig.MAX_HISTORY, config.number("max_msgs_per_subject", 1))))
        .maxBytes(limit(config, "max_bytes"))
        .maxValueBytes(limit(config, "max_msg_size"))
        .ttl(Duration.ofNanos(config.number("max_age", 0)))
        .storage(
            "memory".equals(config.optionalText("storage").orElse(""))
                ? StorageKind.MEMORY
                : StorageKind.FILE)
        .replicas((int) Math.max(1, config.number("num_replicas", 1)))
        .duplicateWindow(Duration.ofNanos(config.number("duplicate_window", 0)))
        .compressed("s2".equals(config.optionalText("compression").orElse("")))
        .limitMarkerTtl(Duration.ofNanos(config.number("subject_delete_marker_ttl", 0)))
        .metadata(metadata)
        .sources(config.objects("sources").stream().map(StreamJson::source).toList())
        .republish(config.optionalObject("republish").map(StreamJson::republish).orElse(null))
        .flags(
            new StreamFlags(
                config.flag("allow_direct"),
                config.flag("deny_delete"),
                config.flag("deny_purge"),
                config.flag("allow_rollup_hdrs"),
                config.flag("allow_msg_ttl"),
                "new".equals(config.optionalText("discard").orElse("")),
                config.flag("allow_atomic")))
        .build();
  }

  private static void source(JsonBody body, BucketSource source) {
    body.text("name", stream(source.bucket()))
        .optionalNumber("opt_start_seq", source.startRevision(), 0);
    if (source.startEpochNanos() > 0) {
      body.text("opt_start_time", Instant.ofEpochSecond(0, source.startEpochNanos()).toString());
    }
    body.objects(
        "subject_transforms",
        source.mappings(),
        (one, mapping) -> one.text("src", mapping.source()).text("dest", mapping.destination()));
  }

  private static BucketSource source(JsonFields source) {
    String stream = source.text("name");
    String time = source.optionalText("opt_start_time").orElse("");
    var start = time.isEmpty() ? Instant.EPOCH : Instant.parse(time);
    return new BucketSource(
        stream.startsWith(STREAM_PREFIX) ? stream.substring(STREAM_PREFIX.length()) : stream,
        source.objects("subject_transforms").stream()
            .map(one -> new BucketSource.Mapping(one.textOrEmpty("src"), one.textOrEmpty("dest")))
            .toList(),
        source.number("opt_start_seq", 0),
        TimeUnit.SECONDS.toNanos(start.getEpochSecond()) + start.getNano());
  }

  private static Republish republish(JsonFields rule) {
    return new Republish(
        rule.optionalText("src").orElse(">"), rule.text("dest"), rule.flag("headers_only"));
  }

  /**
   * Converts a stream info to a bucket status, adding the two values that JetStream does not
   * report.
   */
  static BucketStatus status(JsonFields info, long incarnation, long traceFloor) {
    JsonFields state = info.object("state");
    long lastRevision = state.number("last_seq", 0);
    long entries = state.number("messages", 0);
    return new BucketStatus(
        config(info.object("config")),
        incarnation,
        created(info),
        entries,
        state.number("num_subjects", 0),
        state.number("bytes", 0),
        entries == 0 ? lastRevision + 1 : state.number("first_seq", 0),
        lastRevision,
        traceFloor);
  }

  /** Returns the stream's creation time, or the epoch if it is missing. */
  static Instant created(JsonFields info) {
    String text = info.optionalText("created").orElse("");
    try {
      return text.isEmpty() ? Instant.EPOCH : Instant.parse(text);
    } catch (DateTimeParseException e) {
      throw info.wrong("created", "an RFC 3339 timestamp");
    }
  }

  private static long limit(JsonFields config, String name) {
    long value = config.number(name, -1);
    return value <= 0 ? -1 : value;
  }
}
