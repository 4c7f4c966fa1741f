package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketConfig.StreamFlags;
import io.holdfast.kv.StorageKind;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses a JetStream stream configuration into a bucket configuration. As in nats-server, a limit
 * of 0 or -1 is the same as none. Unsupported settings are rejected and never ignored; see {@link
 * UnsupportedField}. {@link StreamConfigJson} does the reverse conversion.
 */
final class StreamConfig {
  private static final String RESERVED_METADATA = "_nats.";
  private static final int MAX_REPLICAS = 5;

  private final StreamName name;
  private final JsonFields body;

  private StreamConfig(StreamName name, JsonFields body) {
    this.name = name;
    this.body = body;
  }

  /**
   * Parses and validates a configuration.
   *
   * @param maxReplicas the cluster size
   * @throws ApiError 10052, 10005, 10074 or 10157 if it is invalid for a bucket, or 10025 if a
   *     field has the wrong type or an unknown value
   */
  static BucketConfig read(StreamName name, JsonFields body, int maxReplicas, ClusterView cluster) {
    UnsupportedField.rejectIfPresent(body);
    var reader = new StreamConfig(name, body);
    BucketConfig config = reader.read(maxReplicas, cluster);
    if (reader.isMirror()) {
      return reader.mirror(config);
    }
    if (body.flag("mirror_direct")) {
      throw ApiError.invalidConfig("stream has no mirror but does have mirror direct");
    }
    return body.flag("sealed") ? sealed(config) : config;
  }

  private boolean isMirror() {
    return !List.of().equals(body.raw("mirror")) && !body.objectOrEmpty("mirror").isEmpty();
  }

  private BucketConfig mirror(BucketConfig config) {
    if (!config.sources().isEmpty()) {
      throw new ApiError(400, 10031, "stream mirrors can not also contain other sources");
    }
    // A marker would take a revision that belongs to the origin.
    if (body.flag("sealed") || !config.limitMarkerTtl().isZero()) {
      throw ApiError.invalidConfig("a mirror can not be sealed or have subject delete markers");
    }
    return inMode(config, BucketMode.MIRROR)
        .sources(List.of(SourceConfig.mirror(name, body.object("mirror"))))
        .build();
  }

  /** As on nats-server, sealing also turns off the settings that remove entries. */
  private static BucketConfig sealed(BucketConfig config) {
    StreamFlags flags = config.flags();
    return inMode(config, BucketMode.SEALED)
        .ttl(Duration.ZERO)
        .limitMarkerTtl(Duration.ZERO)
        .sources(List.of())
        .flags(
            new StreamFlags(
                flags.allowDirect(),
                true,
                true,
                false,
                flags.perKeyTtl(),
                true,
                flags.atomicBatches()))
        .build();
  }

  private static BucketConfig.Builder inMode(BucketConfig config, BucketMode mode) {
    var metadata = new TreeMap<>(config.metadata());
    metadata.put(BucketMode.KEY, mode.name());
    return config.toBuilder().metadata(metadata);
  }

  private BucketConfig read(int maxReplicas, ClusterView cluster) {
    checkSubjects();
    checkRetention();
    checkPlacement(cluster);
    Duration ttl = ttl();
    Duration markerTtl = markerTtl();
    return BucketConfig.builder(name.bucket())
        .description(body.textOrEmpty("description"))
        .history(history())
        .ttl(ttl)
        .maxValueBytes(limit("max_msg_size"))
        .maxBytes(limit("max_bytes"))
        .storage(
            RequestBody.oneOf(body, "storage", "file", "memory").equals("memory")
                ? StorageKind.MEMORY
                : StorageKind.FILE)
        .replicas(replicas(maxReplicas))
        .limitMarkerTtl(markerTtl)
        .duplicateWindow(duplicateWindow(ttl))
        .compressed(RequestBody.oneOf(body, "compression", "none", "s2").equals("s2"))
        .metadata(metadata())
        .flags(flags(!markerTtl.isZero()))
        .republish(RepublishConfig.read(name, body))
        .sources(SourceConfig.read(name, body))
        .build();
  }

  private void checkSubjects() {
    List<String> subjects = body.texts("subjects");
    if (isMirror()) {
      if (!subjects.isEmpty()) {
        throw new ApiError(400, 10034, "stream mirrors can not contain subjects");
      }
    } else if (!(subjects.isEmpty() && !body.objects("sources").isEmpty())
        && !subjects.equals(List.of(name.subjects()))) {
      throw ApiError.invalidConfig(
          "stream '"
              + name.stream()
              + "' is served as a key/value bucket, so its subjects must be [\""
              + name.subjects()
              + "\"], got "
              + subjects);
    }
  }

  private void checkRetention() {
    String retention = RequestBody.oneOf(body, "retention", "limits", "interest", "workqueue");
    if (!retention.equals("limits")) {
      throw ApiError.invalidConfig("retention '" + retention + "' is not supported: use 'limits'");
    }
  }

  /** Rejects a placement in another cluster or by tags, which nodes do not have. */
  private void checkPlacement(ClusterView own) {
    JsonFields placement = body.objectOrEmpty("placement");
    String cluster = placement.textOrEmpty("cluster");
    List<String> tags = placement.texts("tags");
    boolean here = cluster.isEmpty() || own.isNamed(cluster);
    if (!here || !tags.isEmpty()) {
      throw noPeers(here ? "tags not matched " + tags : "no cluster named '" + cluster + "'");
    }
  }

  private static ApiError noPeers(String reason) {
    return new ApiError(400, 10005, "no suitable peers for placement, " + reason);
  }

  private int replicas(int maxReplicas) {
    long replicas = body.number("num_replicas", 1);
    if (replicas < 0 || replicas > MAX_REPLICAS) {
      throw ApiError.invalidConfig(
          "num_replicas must be 1 to " + MAX_REPLICAS + ", got " + replicas);
    }
    if (replicas > maxReplicas) {
      throw maxReplicas == 1
          ? new ApiError(500, 10074, "replicas > 1 not supported in non-clustered mode")
          : noPeers(maxReplicas + " nodes for " + replicas + " replicas");
    }
    return (int) Math.max(1, replicas);
  }

  private Duration ttl() {
    long nanos = body.number("max_age", 0);
    if (nanos != 0 && nanos < Duration.ofMillis(100).toNanos()) {
      throw ApiError.invalidConfig("max age needs to be >= 100ms");
    }
    return Duration.ofNanos(nanos);
  }

  private Duration duplicateWindow(Duration ttl) {
    long nanos = body.number("duplicate_window", 0);
    var window = Duration.ofNanos(nanos);
    if (nanos < 0) {
      throw ApiError.invalidConfig("duplicates window can not be negative");
    }
    if (!ttl.isZero() && window.compareTo(ttl) > 0) {
      throw ApiError.invalidConfig("duplicates window can not be larger then max age");
    }
    if (nanos != 0 && window.toMillis() < 100) {
      throw ApiError.invalidConfig("duplicates window needs to be >= 100ms");
    }
    return window;
  }

  private Duration markerTtl() {
    long nanos = body.number("subject_delete_marker_ttl", 0);
    if (nanos != 0 && nanos < Duration.ofSeconds(1).toNanos()) {
      throw ApiError.invalidConfig("subject delete marker TTL must be at least 1 second");
    }
    return Duration.ofNanos(nanos);
  }

  private int history() {
    long history = body.number("max_msgs_per_subject", 0);
    if (history < 1 || history > BucketConfig.MAX_HISTORY) {
      throw ApiError.invalidConfig(
          "max_msgs_per_subject of a key/value bucket must be 1 to "
              + BucketConfig.MAX_HISTORY
              + ", got "
              + history);
    }
    return (int) history;
  }

  private StreamFlags flags(boolean limitMarkers) {
    boolean denyPurge = body.flag("deny_purge");
    boolean rollup = body.flag("allow_rollup_hdrs");
    boolean perKeyTtl = body.flag("allow_msg_ttl");
    if (limitMarkers) {
      if (body.flag("pedantic") && (denyPurge || !rollup || !perKeyTtl)) {
        throw new ApiError(
            400,
            10157,
            "pedantic mode: subject delete markers need allow_msg_ttl and "
                + "allow_rollup_hdrs, and no deny_purge");
      }
      denyPurge = false;
      rollup = true;
      perKeyTtl = true;
    }
    if (rollup && denyPurge) {
      throw ApiError.invalidConfig("roll-ups require the purge permission");
    }
    return new StreamFlags(
        body.flag("allow_direct"),
        body.flag("deny_delete"),
        denyPurge,
        rollup,
        perKeyTtl,
        RequestBody.oneOf(body, "discard", "old", "new").equals("new"),
        body.flag("allow_atomic"));
  }

  private Map<String, String> metadata() {
    var metadata = new TreeMap<>(RequestBody.stringMap(body, "metadata"));
    metadata.keySet().removeIf(key -> key.startsWith(RESERVED_METADATA));
    return metadata;
  }

  private long limit(String field) {
    long limit = body.number(field, -1);
    return limit <= 0 ? -1 : limit;
  }
}
