package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.net.server.internal.jetstream.consumer.config.ConsumerConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists consumers across restarts, except those with {@code mem_storage}. Changes are batched
 * for one second, so a delivery costs one map lookup and short-lived consumers are never written.
 * After a crash, up to one second of messages is redelivered with the same sequence numbers.
 *
 * <p>Thread-safe. Only the writer thread updates the file.
 */
public final class ConsumerCheckpointer {
  private static final Log log = Log.of(ConsumerCheckpointer.class);
  private static final Duration DELAY = Duration.ofSeconds(1);

  /** An event loop responds within milliseconds unless it is shutting down. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final ConsumerFile file;
  private final ScheduledThreadPoolExecutor writer;
  private final ConsumerChanges<AbstractConsumer> changes = new ConsumerChanges<>();

  /** The creation time of each consumer in the file. Writer thread only. */
  private final Map<ConsumerCheckpoint.Id, Instant> written = new HashMap<>();

  /** Whether the last write failed. Writer thread only. */
  private boolean failing;

  private volatile boolean closed;
  private volatile @Nullable Supplier<List<AbstractConsumer>> toRewrite;

  public ConsumerCheckpointer(ConsumerFile file) {
    this.file = file;
    this.writer =
        new ScheduledThreadPoolExecutor(
            1,
            DaemonThreads.named("holdfast-net-consumers"),
            new ThreadPoolExecutor.DiscardPolicy());
    writer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Loads the saved consumers. Call before recording any change, or after closing. */
  public Collection<ConsumerCheckpoint> load() {
    try {
      Collection<ConsumerCheckpoint> saved = file.read();
      saved.forEach(consumer -> written.put(consumer.id(), consumer.created()));
      return saved;
    } catch (IOException e) {
      log.warn("Cannot load saved consumers; clients must recreate them", e);
      return List.of();
    }
  }

  /** Marks recovery as complete, which allows the file to be compacted from {@code consumers}. */
  public void recoveryCompleted(Supplier<List<AbstractConsumer>> consumers) {
    toRewrite = consumers;
  }

  /** Records that a consumer started or advanced. */
  void progressed(AbstractConsumer consumer) {
    if (consumer.config().savedInFile() && changes.progressed(consumer)) {
      writeSoon();
    }
  }

  /** Records that a consumer closed. It must already be unregistered. */
  void ended(AbstractConsumer consumer) {
    if (consumer.config().savedInFile() && !closed && changes.ended(consumer)) {
      writeSoon();
    }
  }

  private void writeSoon() {
    var _ = writer.schedule(this::write, DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void write() {
    try {
      Supplier<List<AbstractConsumer>> all = toRewrite;
      if (all != null && (failing || file.needsCompaction())) {
        rewrite(all.get());
      }
      append();
      failing = false;
    } catch (IOException | TimeoutException e) {
      if (!failing) {
        log.warn("Cannot save consumers; clients may have to recreate them after a restart", e);
      }
      failing = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void append() throws IOException, InterruptedException, TimeoutException {
    ConsumerChanges.Changes<AbstractConsumer> taken = changes.drain();
    var lines = new ArrayList<Map<String, Object>>();
    for (AbstractConsumer consumer : taken.ended()) {
      if (written.remove(ConsumerCheckpoint.Id.of(consumer), consumer.created())) {
        lines.add(ConsumerCheckpoint.deletionRecord(consumer));
      }
    }
    for (ConsumerCheckpoint consumer :
        collectCheckpoints(taken.progressed(), ConsumerConfig::savedInFile, false)) {
      lines.add(recordFor(consumer));
    }
    if (!lines.isEmpty()) {
      file.append(lines);
    }
  }

  private Map<String, Object> recordFor(ConsumerCheckpoint consumer) {
    boolean known = consumer.created().equals(written.put(consumer.id(), consumer.created()));
    return known ? consumer.progressRecord() : consumer.fullRecord();
  }

  private void rewrite(List<AbstractConsumer> consumers)
      throws IOException, InterruptedException, TimeoutException {
    var lines = new ArrayList<Map<String, Object>>();
    var kept = new HashMap<ConsumerCheckpoint.Id, Instant>();
    for (ConsumerCheckpoint consumer :
        collectCheckpoints(consumers, ConsumerConfig::savedInFile, false)) {
      kept.put(consumer.id(), consumer.created());
      lines.add(consumer.fullRecord());
    }
    file.rewrite(lines);
    written.clear();
    written.putAll(kept);
  }

  /** Takes a checkpoint on each consumer's thread and optionally closes the consumer there. */
  static List<ConsumerCheckpoint> collectCheckpoints(
      List<AbstractConsumer> consumers, Predicate<ConsumerConfig> which, boolean end)
      throws InterruptedException, TimeoutException {
    var futures = new ArrayList<CompletableFuture<@Nullable ConsumerCheckpoint>>();
    for (AbstractConsumer consumer : consumers) {
      if (which.test(consumer.config())) {
        try {
          futures.add(
              CompletableFuture.supplyAsync(() -> checkpoint(consumer, end), consumer.executor()));
        } catch (RejectedExecutionException stopped) {
          log.debug("Cannot save consumer {}: its thread has stopped", consumer.config().name());
        }
      }
    }
    var checkpoints = new ArrayList<ConsumerCheckpoint>();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (CompletableFuture<@Nullable ConsumerCheckpoint> checkpoint : futures) {
      try {
        ConsumerCheckpoint known =
            checkpoint.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        if (known != null) {
          checkpoints.add(known);
        }
      } catch (ExecutionException e) {
        log.warn("Cannot read the position of a consumer", e.getCause());
      }
    }
    return checkpoints;
  }

  private static @Nullable ConsumerCheckpoint checkpoint(AbstractConsumer consumer, boolean end) {
    ConsumerCheckpoint known = consumer.checkpoint();
    if (end) {
      consumer.closeNow();
    }
    return known;
  }

  /**
   * Writes final checkpoints and closes the consumers. Blocks for at most a few seconds.
   * Idempotent.
   */
  public void close(List<AbstractConsumer> consumers) {
    if (closed) {
      return;
    }
    closed = true;
    writer.execute(() -> writeLast(consumers));
    writer.shutdown();
    try {
      if (!writer.awaitTermination(3 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        log.warn("Timed out saving consumers at shutdown; clients may have to recreate them");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeLast(List<AbstractConsumer> consumers) {
    try {
      append();
      var lines = new ArrayList<Map<String, Object>>();
      for (ConsumerCheckpoint consumer :
          collectCheckpoints(consumers, ConsumerConfig::savedInFile, true)) {
        lines.add(recordFor(consumer));
      }
      file.append(lines);
    } catch (IOException | TimeoutException e) {
      log.warn("Cannot save consumers at shutdown; clients may have to recreate them", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Empties the file after closing, because another node has taken the consumers. */
  void clear() {
    try {
      file.rewrite(List.of());
    } catch (IOException e) {
      log.warn("Cannot remove the consumers that moved to another node from this node's file", e);
    }
  }
}
