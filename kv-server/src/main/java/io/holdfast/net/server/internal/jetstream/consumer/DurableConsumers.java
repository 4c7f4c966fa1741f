package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ClusterView;
import io.holdfast.net.server.internal.jetstream.wire.RefusalMapper;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Runs the consumers that are stored with their buckets, while this node is leader. Thread-safe;
 * they all run on one thread.
 */
public final class DurableConsumers {
  private static final Log log = Log.of(DurableConsumers.class);
  private static final long LEADER_CHECK_MILLIS = 250;
  private static final int MAX_CONFIG_BYTES = 16 << 10;
  private static final List<String> FIXED =
      List.of("deliver_policy", "opt_start_seq", "opt_start_time", "ack_policy");

  /** What a running consumer was started from. Any change restarts it. */
  private record Definition(BucketId bucket, String name, long created, Bytes config) {}

  private final LocalStore store;
  private final ClusterView cluster;
  private final ConsumerRegistry registry;
  private final Router router;
  private final ScheduledExecutorService executor;
  private final Map<Definition, AbstractConsumer> running = new HashMap<>();
  private final AtomicBoolean due = new AtomicBoolean();
  private final Runnable changed = this::reconcileSoon;
  private boolean leading;
  private volatile boolean closed;

  public DurableConsumers(
      LocalStore store,
      ClusterView cluster,
      ConsumerRegistry registry,
      Router router,
      ScheduledExecutorService executor) {
    this.store = store;
    this.cluster = cluster;
    this.registry = registry;
    this.router = router;
    this.executor = executor;
  }

  /** Starts following the stored consumers and the leadership. */
  public void start() {
    store.view().addBucketsListener(changed);
    reconcileSoon();
    if (cluster.link() != null) {
      var _ =
          executor.scheduleWithFixedDelay(
              () -> {
                if (leading != cluster.isLeader()) {
                  reconcileSoon();
                }
              },
              0,
              LEADER_CHECK_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  private void reconcileSoon() {
    if (due.compareAndSet(false, true)) {
      executor.execute(this::reconcile);
    }
  }

  private void reconcile() {
    due.set(false);
    leading = !closed && cluster.isLeader();
    Map<Definition, Runnable> wanted = new HashMap<>();
    for (String name : leading ? store.view().bucketNames() : List.<String>of()) {
      BucketView bucket = store.view().bucket(name);
      if (bucket != null) {
        bucket
            .consumers()
            .forEach((consumer, stored) -> {
              var definition =
                  new Definition(
                      bucket.id(), consumer, stored.createdEpochNanos(), stored.config());
              wanted.put(definition, () -> run(definition, bucket, stored));
            });
      }
    }
    for (Definition definition : List.copyOf(running.keySet())) {
      if (wanted.remove(definition) == null) {
        stop(Objects.requireNonNull(running.remove(definition)));
      }
    }
    wanted.values().forEach(Runnable::run);
  }

  private void stop(AbstractConsumer consumer) {
    BucketView bucket = store.view().bucket(consumer.stream().bucket());
    if (bucket != null && bucket.consumers().containsKey(consumer.config().name())) {
      consumer.markMoving();
    }
    consumer.closeNow();
  }

  private void run(Definition definition, BucketView bucket, StoredConsumer stored) {
    var stream = new StreamName(bucket.id().name());
    ConsumerConfig config;
    try {
      config = ConsumerConfig.read(stream, definition.name(), RequestBody.parse(stored.config()));
    } catch (ApiError e) {
      log.warn("Cannot start consumer {} of {}: {}", definition.name(), stream, e.description());
      return;
    }
    var created = Instant.ofEpochSecond(0, stored.createdEpochNanos());
    var consumer =
        AbstractConsumer.of(
            stream,
            config,
            created,
            router,
            executor,
            new DurablePosition(store, registry, stored));
    for (var other = registry.add(consumer); other != null; other = registry.add(consumer)) {
      registry.remove(other);
      other.close();
    }
    running.put(definition, consumer);
    var from =
        new ConsumerCheckpoint(
            ConsumerCheckpoint.Id.of(consumer),
            bucket.id().incarnation(),
            created,
            stored.delivered(),
            stored.position(),
            stored.newestOnlyUpTo(),
            stored.config());
    consumer.resume(from, ConsumerRecovery.feed(consumer, bucket, from));
  }

  /**
   * Creates or updates a consumer. {@code position} supplies the revision after which a new one
   * starts.
   */
  CompletionStage<Void> put(
      BucketView bucket, ConsumerConfig wanted, String action, LongSupplier position) {
    if (wanted.echo().json().length() > MAX_CONFIG_BYTES) {
      throw ApiError.consumerRefused(
          "the configuration of a durable consumer is limited to 16 KiB");
    }
    return CompletableFuture.completedFuture(bucket)
        .thenComposeAsync(
            view -> {
              StoredConsumer stored = view.consumers().get(wanted.name());
              return stored == null
                  ? create(view, wanted, action, position.getAsLong())
                  : update(view, stored, wanted, action);
            },
            executor)
        .thenRunAsync(this::reconcile, executor);
  }

  private CompletionStage<Void> create(
      BucketView bucket, ConsumerConfig wanted, String action, long position) {
    if (action.equals("update")) {
      throw new ApiError(400, 10149, "consumer does not exist");
    }
    AbstractConsumer other = registry.find(new StreamName(bucket.id().name()), wanted.name());
    if (other != null && !other.config().durable()) {
      throw ApiError.consumerExists();
    }
    long newestOnlyUpTo =
        wanted.deliverPolicy().equals(ConsumerConfig.LAST_PER_SUBJECT) ? bucket.lastRevision() : 0;
    var stored =
        new StoredConsumer(
            Duration.between(Instant.EPOCH, Instant.now()).toNanos(),
            wanted.echo().json(),
            newestOnlyUpTo,
            0,
            position);
    return submit(bucket, wanted.name(), Command.SetConsumer.Action.CREATE, stored)
        .exceptionallyCompose(failure -> {
          // Several workers usually create their consumer at the same time.
          StoredConsumer winner = bucket.consumers().get(wanted.name());
          return winner == null
              ? CompletableFuture.failedStage(failure)
              : update(bucket, winner, wanted, action);
        });
  }

  private CompletionStage<Void> update(
      BucketView bucket, StoredConsumer stored, ConsumerConfig wanted, String action) {
    Map<String, Object> before = RequestBody.parse(stored.config()).toMap();
    Map<String, Object> after = wanted.echo().fields();
    if (before.equals(after)) {
      return CompletableFuture.completedFuture(null);
    }
    if (action.equals("create")) {
      throw ApiError.consumerExists();
    }
    for (String field : FIXED) {
      if (!Objects.equals(before.get(field), after.get(field))) {
        throw ApiError.consumerRefused(field + " can not be updated");
      }
    }
    if (before.containsKey("deliver_subject") == wanted.isPull()) {
      throw ApiError.consumerRefused("a consumer can not change between push and pull");
    }
    return submit(
        bucket,
        wanted.name(),
        Command.SetConsumer.Action.UPDATE,
        stored.with(wanted.echo().json(), 0, 0));
  }

  CompletionStage<Void> delete(BucketView bucket, String name, StoredConsumer stored) {
    return submit(bucket, name, Command.SetConsumer.Action.DELETE, stored.with(Bytes.EMPTY, 0, 0))
        .thenRunAsync(this::reconcile, executor);
  }

  private CompletionStage<Void> submit(
      BucketView bucket, String name, Command.SetConsumer.Action action, StoredConsumer stored) {
    return store
        .submit(new Command.SetConsumer(bucket.id().name(), name, action, stored))
        .thenAccept(outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            throw switch (refused.refusal().code()) {
              case CONDITION_FAILED -> ApiError.consumerNotFound();
              case BUCKET_FULL -> new ApiError(400, 10026, "maximum consumers limit reached");
              default -> RefusalMapper.ofBucket(refused.refusal());
            };
          }
        });
  }

  /**
   * Stops the consumers and submits their last positions. Waits for at most a second. Idempotent.
   */
  public void close() {
    if (!closed) {
      closed = true;
      store.view().removeBucketsListener(changed);
      CompletableFuture.runAsync(this::reconcile, executor)
          .orTimeout(1, TimeUnit.SECONDS)
          .exceptionally(failure -> {
            log.warn(
                "Cannot save the positions of durable consumers; some messages may be redelivered",
                failure);
            return null;
          })
          .join();
    }
  }
}
