package io.holdfast.net.server.internal.jetstream.stream;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.BucketMode;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.ClusterConsumers;
import io.holdfast.net.server.internal.jetstream.consumer.ConsumerRegistry;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.Pagination;
import io.holdfast.net.server.internal.jetstream.wire.RefusalMapper;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.ScanView;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import io.holdfast.net.server.internal.protocol.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Handles the {@code STREAM} requests of the JetStream API, which manage buckets. Thread-safe. */
public final class StreamApi {
  private static final int NAMES_PAGE = 1024;
  private static final int LIST_PAGE = 256;

  /** Bounds the number of requested subjects that are checked for overlap with each bucket. */
  private static final int MAX_COMPARED = 16;

  private final LocalStore store;
  private final StoreReads reads;
  private final ConsumerRegistry consumers;
  private final ClusterConsumers allConsumers;
  private final ClusterView cluster;
  private final Router router;
  private final SourceManager sourcing;
  private final Executor scans;
  private final IntSupplier maxReplicas;

  public StreamApi(
      LocalStore store,
      StoreReads reads,
      ConsumerRegistry consumers,
      ClusterConsumers allConsumers,
      ClusterView cluster,
      Router router,
      SourceManager sourcing,
      Executor scans,
      IntSupplier maxReplicas) {
    this.store = store;
    this.reads = reads;
    this.consumers = consumers;
    this.allConsumers = allConsumers;
    this.cluster = cluster;
    this.router = router;
    this.sourcing = sourcing;
    this.scans = scans;
    this.maxReplicas = maxReplicas;
  }

  public CompletionStage<Map<String, Object>> create(ApiRequest request) {
    BucketConfig config = config(request);
    if (BucketMode.of(config) == BucketMode.SEALED) {
      throw ApiError.invalidConfig("stream configuration for create can not be sealed");
    }
    return store
        .submit(new Command.CreateBucket(config))
        .thenApply(outcome -> created(new StreamName(config.name()), outcome));
  }

  private Map<String, Object> created(StreamName name, Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw RefusalMapper.ofBucket(refused.refusal());
    }
    Map<String, Object> json = info(reads.existing(name));
    json.put("did_create", true);
    if (outcome instanceof Outcome.BucketReady ready && ready.created()) {
      advise(name, "CREATED", "create");
    }
    return json;
  }

  private void advise(StreamName name, String event, String action) {
    router.broadcast(
        Message.of(
            "$JS.EVENT.ADVISORY.STREAM." + event + "." + name.stream(),
            JsonBody.of(body ->
                body.text("type", "io.nats.jetstream.advisory.v1.stream_action")
                    .text("id", UUID.randomUUID().toString())
                    .text("timestamp", Timestamps.format(Instant.now()))
                    .text("stream", name.stream())
                    .text("action", action))));
  }

  public CompletionStage<Map<String, Object>> update(ApiRequest request) {
    if (StreamName.ofStream(request.arguments()) == null) {
      throw ApiError.streamNotFound();
    }
    BucketConfig config = config(request);
    var name = new StreamName(config.name());
    AuditLog.action(
        request.origin().client(), "requested new settings for bucket " + name.bucket());
    return store
        .submit(new Command.UpdateBucket(config))
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            throw RefusalMapper.ofBucket(refused.refusal());
          }
          advise(name, "UPDATED", "modify");
          return info(reads.existing(name));
        });
  }

  private BucketConfig config(ApiRequest request) {
    JsonFields body = request.body();
    String stream = request.arguments();
    if (!body.textOrEmpty("name").equals(stream)) {
      throw ApiError.nameMismatch();
    }
    StreamName name = StreamName.ofStream(stream);
    refuseOverlap(stream, name, body.texts("subjects"));
    if (name == null) {
      throw ApiError.invalidConfig(
          "stream '"
              + stream
              + "' is not supported: only key/value buckets can be created; name the stream"
              + " KV_<bucket>, using letters, digits, '_' and '-'");
    }
    // A bucket stays editable after the cluster has shrunk below its replica count.
    BucketView existing = store.view().bucket(name.bucket());
    int granted = existing == null ? 1 : existing.config().replicas();
    BucketConfig config =
        StreamConfig.read(name, body, Math.max(granted, maxReplicas.getAsInt()), cluster);
    SourceConfig.refuseCycle(store.view(), config);
    return config;
  }

  private void refuseOverlap(String stream, @Nullable StreamName own, List<String> subjects) {
    if (own != null && subjects.equals(List.of(own.subjects()))) {
      return; // A bucket's standard subjects cannot overlap those of another bucket.
    }
    for (String subject : subjects.subList(0, Math.min(subjects.size(), MAX_COMPARED))) {
      for (String bucket : store.view().bucketNames()) {
        var other = new StreamName(bucket);
        if (!other.stream().equals(stream) && Subjects.overlap(other.subjects(), subject)) {
          throw new ApiError(400, 10065, "subjects overlap with an existing stream");
        }
      }
    }
  }

  public CompletionStage<Map<String, Object>> info(ApiRequest request) {
    JsonFields body = request.body();
    String filter = body.textOrEmpty("subjects_filter");
    StreamName name = request.onlyStream();
    if (filter.isEmpty() && !body.flag("deleted_details")) {
      return reads.bucket(
          name,
          bucket -> {
            Map<String, Object> json = info(bucket);
            json.putAll(Pagination.page(0, 0, 0));
            return json;
          });
    }
    return reads
        .bucket(name, bucket -> bucket)
        .thenApplyAsync(
            bucket -> detailed(name, new ScanView(bucket, request.reply()), body, filter), scans);
  }

  private Map<String, Object> detailed(
      StreamName name, BucketView bucket, JsonFields body, String filter) {
    Map<String, Object> json = info(bucket);
    Map<String, Object> state =
        JsonFields.of(json, IllegalStateException::new).object("state").toMap();
    json.put("state", state);
    if (body.flag("deleted_details")) {
      List<Long> deleted = StreamInfo.deleted(bucket);
      if (!deleted.isEmpty()) {
        state.put("deleted", deleted);
      }
    }
    if (filter.isEmpty()) {
      json.putAll(Pagination.page(0, 0, 0));
      return json;
    }
    String keys = name.keyFilter(filter);
    Map<String, Long> subjects = keys == null ? Map.of() : StreamInfo.subjects(bucket, name, keys);
    int offset = Math.min(Pagination.offset(body), subjects.size());
    Map<String, Long> shown = new LinkedHashMap<>();
    subjects.entrySet().stream()
        .skip(offset)
        .limit(StreamInfo.SUBJECTS_LIMIT)
        .forEach(entry -> shown.put(entry.getKey(), entry.getValue()));
    if (!shown.isEmpty()) {
      state.put("subjects", shown);
    }
    json.putAll(Pagination.page(subjects.size(), offset, StreamInfo.SUBJECTS_LIMIT));
    return json;
  }

  public CompletionStage<Map<String, Object>> delete(ApiRequest request) {
    if (!request.body().isEmpty()) {
      throw ApiError.emptyPayloadExpected();
    }
    StreamName name = request.onlyStream();
    AuditLog.action(request.origin().client(), "requested the removal of bucket " + name.bucket());
    return store
        .submit(new Command.DeleteBucket(name.bucket()))
        .thenApply(outcome -> {
          refuseMissing(outcome);
          consumers.closeAll(name);
          advise(name, "DELETED", "delete");
          return Map.of("success", true);
        });
  }

  private static void refuseMissing(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw RefusalMapper.ofBucket(refused.refusal());
    }
    if (outcome instanceof Outcome.Removed removed && removed.count() == 0) {
      throw ApiError.streamNotFound();
    }
  }

  public CompletionStage<Map<String, Object>> names(ApiRequest request) {
    JsonFields body = request.body();
    return reads.afterBarrier(
        () -> Pagination.paged("streams", NAMES_PAGE, body, matching(body), StreamName::stream));
  }

  public CompletionStage<Map<String, Object>> list(ApiRequest request) {
    JsonFields body = request.body();
    return reads.afterBarrier(
        () -> Pagination.paged("streams", LIST_PAGE, body, present(matching(body)), this::info));
  }

  /** Returns the buckets, skipping any that were deleted concurrently. */
  private List<BucketView> present(List<StreamName> names) {
    var present = new ArrayList<BucketView>();
    for (StreamName name : names) {
      BucketView bucket = reads.view(name);
      if (bucket != null) {
        present.add(bucket);
      }
    }
    return present;
  }

  private List<StreamName> matching(JsonFields body) {
    String subject = body.textOrEmpty("subject");
    var matching = new ArrayList<StreamName>();
    for (String bucket : store.view().bucketNames()) {
      var name = new StreamName(bucket);
      if (subject.isEmpty() || Subjects.overlap(subject, name.subjects())) {
        matching.add(name);
      }
    }
    return matching;
  }

  public CompletionStage<Map<String, Object>> purge(ApiRequest request) {
    JsonFields body = request.body();
    StreamName name = request.onlyStream();
    long below = RequestBody.sequence(body, "seq");
    long keep = RequestBody.sequence(body, "keep");
    if (below > 0 && keep > 0) {
      throw ApiError.badRequest("seq and keep cannot be given together");
    }
    String subject = body.textOrEmpty("filter");
    String filter = subject.isEmpty() ? ">" : name.keyFilter(subject);
    if (filter == null) {
      return reads.bucket(name, bucket -> purged(0));
    }
    AuditLog.purge(
        request.origin().client(),
        "requested a purge of " + filter + " in bucket " + name.bucket());
    var purge =
        new Command.PurgeEntries(name.bucket(), filter, below == 0 ? Long.MAX_VALUE : below, keep);
    // A compaction names revisions, which a recreated or restored bucket gives to other entries.
    long incarnation = body.number("incarnation", 0);
    CompletionStage<Outcome> submitted =
        store.submit(incarnation == 0 ? purge : new Command.Compact(incarnation, purge));
    return submitted.thenApply(outcome -> {
      if (outcome instanceof Outcome.Refused refused) {
        throw RefusalMapper.ofBucket(refused.refusal());
      }
      return purged(outcome instanceof Outcome.Removed removed ? removed.count() : 0);
    });
  }

  private static Map<String, Object> purged(long count) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("success", true);
    json.put("purged", count);
    return json;
  }

  private Map<String, Object> info(BucketView bucket) {
    var name = new StreamName(bucket.id().name());
    Map<String, Object> json = StreamInfo.json(bucket, allConsumers.names(name).size());
    if (BucketMode.of(bucket.config()) == BucketMode.MIRROR) {
      sourcing
          .info(bucket)
          .forEach(source -> {
            source.remove("subject_transforms");
            json.put("mirror", source);
          });
    } else if (!bucket.config().sources().isEmpty()) {
      json.put("sources", sourcing.info(bucket));
    }
    return cluster.describe(json, true);
  }
}
