package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import io.holdfast.net.server.internal.jetstream.consumer.feed.ConsumerFeed;
import io.holdfast.net.server.internal.jetstream.consumer.feed.CursorFeed;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Restores saved consumers after a restart. Each bucket's consumers start once the bucket has
 * caught up, which may take a while in a cluster. Thread-safe.
 *
 * @param listings runs the consumers whose backlog is too long to scan on an event loop
 */
public record ConsumerRecovery(
    StoreReads reads,
    ConsumerRegistry consumers,
    Router router,
    Supplier<ScheduledExecutorService> executors,
    ScheduledExecutorService listings) {
  private static final Log log = Log.of(ConsumerRecovery.class);
  private static final long RETRY_MILLIS = 500;

  /** Restores the consumers. Completes when each has been restored or discarded. */
  public CompletableFuture<Void> restore(Collection<ConsumerCheckpoint> saved) {
    Map<String, List<ConsumerCheckpoint>> byBucket = new HashMap<>();
    for (ConsumerCheckpoint consumer : saved) {
      byBucket.computeIfAbsent(consumer.id().bucket(), bucket -> new ArrayList<>()).add(consumer);
    }
    var all = new ArrayList<CompletableFuture<Void>>();
    byBucket.forEach(
        (bucket, checkpoints) -> all.add(restore(new StreamName(bucket), checkpoints)));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Void> restore(StreamName stream, List<ConsumerCheckpoint> checkpoints) {
    var done = new CompletableFuture<Void>();
    attempt(stream, checkpoints, done);
    return done;
  }

  private void attempt(
      StreamName stream, List<ConsumerCheckpoint> checkpoints, CompletableFuture<Void> done) {
    var unusedLook =
        reads
            .bucket(stream, bucket -> bucket)
            .whenComplete((bucket, failure) -> {
              if (failure == null) {
                checkpoints.forEach(consumer -> begin(stream, bucket, consumer));
                done.complete(null);
              } else if (Waiting.causeOf(failure) instanceof ApiError gone) {
                log.debug(
                    "Discarding the saved consumers of {}: {}",
                    stream.stream(),
                    gone.description());
                done.complete(null);
              } else {
                // There may be no leader yet. Retries stop when the event loops shut down.
                var unusedRetry =
                    executors
                        .get()
                        .schedule(
                            () -> attempt(stream, checkpoints, done),
                            RETRY_MILLIS,
                            TimeUnit.MILLISECONDS);
              }
            });
  }

  private void begin(StreamName stream, BucketView bucket, ConsumerCheckpoint from) {
    if (!from.belongsTo(bucket)) {
      return;
    }
    AbstractConsumer consumer;
    try {
      ConsumerConfig config =
          ConsumerConfig.read(stream, from.id().name(), RequestBody.parse(from.config()));
      var filter = KeyFilter.of(config.keyFilters(stream));
      ScheduledExecutorService executor =
          bucket.isShortScan(from.streamSequence(), filter) ? executors.get() : listings;
      consumer = AbstractConsumer.of(stream, config, from.created(), router, executor, consumers);
    } catch (ApiError e) {
      log.warn("Cannot restore consumer {}: {}", from.id(), e.description());
      return;
    }
    // A client may already have recreated a consumer with this name.
    if (consumers.add(consumer) == null) {
      consumer.executor().execute(() -> consumer.resume(from, feed(consumer, bucket, from)));
    }
  }

  static ConsumerFeed feed(AbstractConsumer consumer, BucketView bucket, ConsumerCheckpoint from) {
    List<String> keys = consumer.config().keyFilters(consumer.stream());
    return keys.isEmpty()
        ? ConsumerFeed.empty(bucket.id().incarnation(), from.streamSequence())
        : CursorFeed.suspended(
            bucket, keys, from.streamSequence(), from.newestOnlyUpTo(), consumer::wake);
  }
}
