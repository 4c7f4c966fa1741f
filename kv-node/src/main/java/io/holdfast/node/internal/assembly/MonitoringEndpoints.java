package io.holdfast.node.internal.assembly;

import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.node.internal.NodeCertificates;
import io.holdfast.raft.internal.listener.StorageView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements the readiness, metrics and status endpoints. Thread-safe. */
final class MonitoringEndpoints {
  private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

  /** The maximum number of buckets listed in the status, which also reports the total. */
  private static final int LISTED_BUCKETS = 100;

  private final LocalStore store;
  private final @Nullable StorageView storage;
  private final @Nullable NatsServer server;
  private final NodeCertificates certificates;
  private final Supplier<String> metrics;

  private volatile boolean closing;

  MonitoringEndpoints(
      LocalStore store,
      @Nullable StorageView storage,
      @Nullable NatsServer server,
      NodeCertificates certificates,
      Supplier<String> metrics) {
    this.certificates = certificates;
    this.store = store;
    this.storage = storage;
    this.server = server;
    this.metrics = metrics;
  }

  Map<String, Page> byPath() {
    return Map.of(
        "/readyz", _ -> readiness(),
        "/metrics", _ -> now(new Answer(200, METRICS, Bytes.utf8(metrics.get()))),
        "/status", _ -> now(status(null, false)));
  }

  /**
   * Returns the status page.
   *
   * @param name the node's name in its cluster, or null to show its stored ID
   * @param listBuckets whether the reader may see bucket names
   */
  Answer status(@Nullable String name, boolean listBuckets) {
    return Answer.json(JsonBody.of(body -> status(body, name, listBuckets)));
  }

  /** Marks the node as not ready because it is shutting down. */
  void closing() {
    closing = true;
  }

  private CompletionStage<Answer> readiness() {
    if (closing) {
      return now(Answer.text(503, "not ready: the node is closing"));
    }
    Optional<String> expired = certificates.refusal(Instant.now());
    if (expired.isPresent()) {
      return now(Answer.text(503, "not ready: " + expired.get()));
    }
    CompletionStage<Void> ready = store.readiness();
    return ready.handle((nothing, failure) ->
        failure == null
            ? Answer.text(200, "ready")
            : Answer.text(503, "not ready: " + full() + reason(failure)));
  }

  private String full() {
    return storage != null && storage.isFull() ? "the disk is full: " : "";
  }

  private static String reason(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return String.valueOf(cause.getMessage());
  }

  private static CompletionStage<Answer> now(Answer answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private void status(JsonBody body, @Nullable String name, boolean listBuckets) {
    var capabilities = store.capabilities();
    body.text("version", NodeAssembly.version())
        .text("store", capabilities.description())
        .text("durability", capabilities.durability().name().toLowerCase(Locale.ROOT));
    if (server != null) {
      body.number("connections", server.connections());
    }
    if (storage != null) {
      body.object("identity", identity -> identity(identity, name, storage))
          .object("log", log -> log(log, storage))
          .number("diskFreeBytes", storage.usableBytes())
          .flag("diskFull", storage.isFull());
    }
    StateUsage usage = store.view().usage();
    body.number("stateBytes", usage.bytes());
    if (usage.quota() != StateUsage.NO_QUOTA) {
      body.number("quotaBytes", usage.quota());
    }
    List<BucketStatus> buckets = listBuckets ? buckets() : List.of();
    body.number("buckets", store.view().bucketNames().size())
        .objects(
            "bucketList",
            buckets,
            (each, bucket) ->
                each.text("name", bucket.config().name())
                    .number("incarnation", bucket.incarnation())
                    .number("lastRevision", bucket.lastRevision())
                    .number("keys", bucket.keys())
                    .number("entries", bucket.entries())
                    .number("bytes", bucket.bytes()));
  }

  private static void identity(JsonBody body, @Nullable String name, StorageView storage) {
    body.text("cluster", storage.cluster())
        .text("node", name == null ? storage.node() : name)
        .number("incarnation", storage.incarnation())
        .text("directory", storage.directory().toString());
  }

  private static void log(JsonBody body, StorageView storage) {
    body.number("firstEntry", storage.firstIndex())
        .number("lastEntry", storage.lastIndex())
        .number("segments", storage.segments())
        .number("bytes", storage.logBytes())
        .number("waitingCommands", storage.waiting());
  }

  private List<BucketStatus> buckets() {
    var found = new ArrayList<BucketStatus>();
    for (String name : store.view().bucketNames()) {
      BucketView bucket = store.view().bucket(name);
      if (bucket != null && found.size() < LISTED_BUCKETS) {
        found.add(bucket.status());
      }
    }
    return found;
  }
}
