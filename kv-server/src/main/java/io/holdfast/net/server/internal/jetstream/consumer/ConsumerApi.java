package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.consumer.feed.CursorFeed;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.Pagination;
import io.holdfast.net.server.internal.jetstream.wire.Revisions;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Handles the {@code CONSUMER} requests of the JetStream API. Thread-safe. */
public final class ConsumerApi {
  private static final int NAMES_PAGE = 1024;
  private static final int LIST_PAGE = 256;
  private static final int MAX_NAME = 255;

  private final StoreReads reads;
  private final ConsumerRegistry consumers;
  private final ClusterConsumers cluster;
  private final DurableConsumers durables;
  private final Router router;
  private final Supplier<ScheduledExecutorService> executors;
  private final ScheduledExecutorService listings;
  private final IntSupplier maxReplicas;

  public ConsumerApi(
      StoreReads reads,
      ConsumerRegistry consumers,
      ClusterConsumers cluster,
      DurableConsumers durables,
      Router router,
      Supplier<ScheduledExecutorService> executors,
      ScheduledExecutorService listings,
      IntSupplier maxReplicas) {
    this.reads = reads;
    this.consumers = consumers;
    this.cluster = cluster;
    this.durables = durables;
    this.router = router;
    this.executors = executors;
    this.listings = listings;
    this.maxReplicas = maxReplicas;
  }

  public CompletionStage<Map<String, Object>> create(ApiRequest request) {
    StreamName stream = request.stream();
    JsonFields body = request.body();
    if (!body.textOrEmpty("stream_name").equals(stream.stream())) {
      throw ApiError.nameMismatch();
    }
    JsonFields config = body.objectOrEmpty("config");
    String further = request.furtherArguments();
    int dot = further.indexOf('.');
    String subjectName = dot < 0 ? further : further.substring(0, dot);
    checkFilter(dot < 0 ? "" : further.substring(dot + 1), config);
    String name = name(subjectName, config);
    ConsumerConfig wanted = ConsumerConfig.read(stream, name, config);
    checkReplicas(config.number("num_replicas", 0));
    // Continuing on the requester's loop places the consumer there, which saves a thread switch per
    // delivery.
    return reads
        .forRequest(request.reply())
        .bucket(stream, bucket -> bucket)
        .thenCompose(bucket -> {
          String action = body.textOrEmpty("action");
          if (wanted.durable()) {
            DurableAccess.check(request, name);
            return request.reply().scan(() -> createDurable(stream, bucket, wanted, action));
          }
          if (bucket.consumers().containsKey(name)) {
            throw ApiError.consumerExists();
          }
          // A long scan on an event loop would delay the lease renewals of other connections.
          return scansMany(stream, bucket, wanted)
              ? request.reply().scan(() -> create(stream, bucket, wanted, action, listings))
              : create(stream, bucket, wanted, action, executors.get());
        });
  }

  private CompletionStage<Map<String, Object>> createDurable(
      StreamName stream, BucketView bucket, ConsumerConfig wanted, String action) {
    return durables
        .put(
            bucket,
            wanted,
            action,
            () -> before(start(wanted, bucket, wanted.keyFilters(stream)), bucket))
        .thenCompose(done -> existing(stream, wanted.name()).info())
        .thenApply(cluster::json);
  }

  private static boolean scansMany(StreamName stream, BucketView bucket, ConsumerConfig config) {
    long from =
        switch (config.deliverPolicy()) {
          case "new" -> bucket.lastRevision();
          case ConsumerConfig.BY_START_SEQUENCE -> config.startSequence();
          default -> 0;
        };
    return !bucket.isShortScan(from, KeyFilter.of(config.keyFilters(stream)));
  }

  private void checkReplicas(long replicas) {
    int limit = maxReplicas.getAsInt();
    if (replicas > limit) {
      throw limit == 1
          ? new ApiError(500, 10074, "replicas > 1 not supported in non-clustered mode")
          : new ApiError(400, 10126, "consumer config replica count exceeds parent stream");
    }
  }

  private static void checkFilter(String subjectFilter, JsonFields config) {
    if (subjectFilter.isEmpty()) {
      return;
    }
    if (!config.texts("filter_subjects").isEmpty()) {
      throw new ApiError(
          400, 10137, "consumer with multiple subject filters cannot use subject based API");
    }
    if (!config.textOrEmpty("filter_subject").equals(subjectFilter)) {
      throw new ApiError(
          400, 10131, "consumer create request did not match filtered subject from create subject");
    }
  }

  private static String name(String subjectName, JsonFields config) {
    String name = ConsumerConfig.nameIn(config);
    if (!subjectName.isEmpty() && !name.isEmpty() && !subjectName.equals(name)) {
      throw new ApiError(
          400, 10017, "consumer name in subject does not match durable name in request");
    }
    String chosen = subjectName.isEmpty() ? name : subjectName;
    if (chosen.isEmpty()) {
      return Long.toString(ThreadLocalRandom.current().nextLong(1L << 40, 1L << 41), 36);
    }
    boolean legal =
        chosen.length() <= MAX_NAME
            && chosen
                .chars()
                .noneMatch(
                    c -> c <= ' ' || c == '.' || c == '*' || c == '>' || c == '/' || c == '\\');
    if (!legal) {
      throw ApiError.invalidConfig(
          "consumer name '" + chosen + "' must not contain whitespace or any of . * > / \\");
    }
    return chosen;
  }

  private CompletionStage<Map<String, Object>> create(
      StreamName stream,
      BucketView bucket,
      ConsumerConfig wanted,
      String action,
      ScheduledExecutorService executor) {
    if (action.equals("update") && consumers.find(stream, wanted.name()) == null) {
      throw new ApiError(400, 10149, "consumer does not exist");
    }
    AbstractConsumer consumer =
        AbstractConsumer.of(stream, wanted, Instant.now(), router, executor, consumers);
    AbstractConsumer existing = consumers.add(consumer);
    if (existing != null) {
      if (!existing.config().echo().equalTo(wanted.echo())) {
        throw ApiError.consumerExists();
      }
      return existing.info().thenApply(cluster::json);
    }
    return CompletableFuture.supplyAsync(() -> open(consumer, bucket), consumer.executor())
        .whenComplete((state, failure) -> {
          if (failure != null) {
            consumer.close();
          }
        })
        .thenApply(cluster::json);
  }

  /** Starts the consumer on its thread and returns its state before the first delivery. */
  private static ConsumerState open(AbstractConsumer consumer, BucketView bucket) {
    consumer.start(feed(consumer, bucket));
    return consumer.state();
  }

  private static ConsumerFeed feed(AbstractConsumer consumer, BucketView bucket) {
    ConsumerConfig config = consumer.config();
    List<String> keys = config.keyFilters(consumer.stream());
    if (keys.isEmpty()) {
      return ConsumerFeed.empty(bucket.id().incarnation(), bucket.lastRevision());
    }
    Start start = start(config, bucket, keys);
    return new CursorFeed(bucket, keys, start, before(start, bucket), consumer::wake);
  }

  private static Start start(ConsumerConfig config, BucketView bucket, List<String> keys) {
    return switch (config.deliverPolicy()) {
      case ConsumerConfig.LAST_PER_SUBJECT -> Start.LATEST;
      case "new" -> Start.UPDATES;
      case ConsumerConfig.BY_START_SEQUENCE -> Start.from(config.startSequence());
      case ConsumerConfig.BY_START_TIME ->
          Start.from(Revisions.firstAtOrAfter(bucket, Timestamps.parse(config.startTime())));
      case "last" -> Start.from(newest(bucket, keys));
      default -> Start.HISTORY;
    };
  }

  private static long newest(BucketView bucket, List<String> keys) {
    long newest = 0;
    for (String filter : keys) {
      Entry entry = Revisions.newestMatching(bucket, filter);
      newest = entry == null ? newest : Math.max(newest, entry.revision());
    }
    return newest == 0 ? bucket.lastRevision() + 1 : newest;
  }

  private static long before(Start start, BucketView bucket) {
    if (start instanceof Start.From from) {
      return from.revision() - 1;
    }
    if (start instanceof Start.Updates) {
      return bucket.lastRevision();
    }
    return 0;
  }

  public CompletionStage<Map<String, Object>> info(ApiRequest request) {
    StreamName stream = request.stream();
    return reads
        .bucket(stream, bucket -> existing(stream, request.furtherArguments()))
        .thenCompose(AbstractConsumer::info)
        .thenApply(cluster::json);
  }

  public CompletionStage<Map<String, Object>> delete(ApiRequest request) {
    if (!request.body().isEmpty()) {
      throw ApiError.emptyPayloadExpected();
    }
    StreamName stream = request.stream();
    String name = request.furtherArguments();
    return reads
        .bucket(stream, bucket -> bucket)
        .thenCompose(bucket -> {
          StoredConsumer stored = bucket.consumers().get(name);
          if (stored != null) {
            DurableAccess.check(request, name);
            return durables.delete(bucket, name, stored);
          }
          AbstractConsumer consumer = existing(stream, name);
          consumers.remove(consumer);
          consumer.close();
          return CompletableFuture.<Void>completedFuture(null);
        })
        .thenApply(done -> Map.of("success", true));
  }

  private AbstractConsumer existing(StreamName stream, String name) {
    AbstractConsumer consumer = consumers.find(stream, name);
    if (consumer == null) {
      throw reads.existing(stream).consumers().containsKey(name)
          ? new ApiError(500, 10119, "consumer is offline")
          : ApiError.consumerNotFound();
    }
    return consumer;
  }

  public CompletionStage<Map<String, Object>> names(ApiRequest request) {
    StreamName stream = request.stream();
    JsonFields body = request.body();
    return reads.bucket(
        stream,
        bucket ->
            Pagination.paged("consumers", NAMES_PAGE, body, sortedNames(stream), name -> name));
  }

  public CompletionStage<Map<String, Object>> list(ApiRequest request) {
    StreamName stream = request.stream();
    JsonFields body = request.body();
    return reads
        .bucket(stream, bucket -> sortedNames(stream))
        .thenCompose(all -> request.reply().scan(() -> page(stream, body, all)));
  }

  private List<String> sortedNames(StreamName stream) {
    return cluster.names(stream).stream().sorted().toList();
  }

  /**
   * Queries only the consumers on the requested page, because counting pending messages is
   * expensive.
   */
  private CompletableFuture<Map<String, Object>> page(
      StreamName stream, JsonFields body, List<String> all) {
    var states = new ArrayList<CompletableFuture<Map<String, Object>>>();
    Map<String, Object> page =
        Pagination.paged(
            "consumers",
            LIST_PAGE,
            body,
            all,
            name -> {
              states.add(cluster.info(stream, name));
              return name;
            });
    return CompletableFuture.allOf(states.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          Map<String, Object> shown = new LinkedHashMap<>(page);
          shown.put(
              "consumers",
              states.stream()
                  .map(CompletableFuture::join)
                  .filter(info -> !info.isEmpty())
                  .toList());
          return shown;
        });
  }
}
