package io.holdfast.net.jetstream;

import io.holdfast.kv.internal.DaemonThreads;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists consumers across restarts, except those with {@code mem_storage}. Changes are batched for one second, so a delivery costs one map lookup and short-lived consumers are never written. After a crash, up to one second of messages is redelivered with the same sequence numbers. <p>Thread-safe. Only the writer thread updates the file.
 */
final class ConsumerMemory {
  private static final Logger log = LoggerFactory.getLogger(ConsumerMemory.class);
  private static final Duration DELAY = Duration.ofSeconds(1);

  /**
 * An event loop responds within milliseconds unless it is shutting down.
 */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final ConsumerFile file;
  private final ScheduledThreadPoolExecutor writer;
  private final ConsumerChanges<ServedConsumer> changes = new ConsumerChanges<>();

  /**
 * The creation time of each consumer in the file. Writer thread only.
 */
  private final Map<RememberedConsumer.Id, Instant> written = new HashMap<>();

  /**
 * Whether the last write failed. Writer thread only.
 */
  private boolean failing;

  private volatile boolean closed;
  private volatile @Nullable Supplier<List<ServedConsumer>> toRewrite;

  ConsumerMemory(ConsumerFile file) {
    this.file = file;
    this.writer =
        new ScheduledThreadPoolExecutor(
            1, DaemonThreads.named("holdfast-net-consumers"), new ThreadPoolExecutor.DiscardPolicy());
    writer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /**
 * Loads the saved consumers. Call once, before recording any change.
 */
  Collection<RememberedConsumer> recall() {
    try {
      Collection<RememberedConsumer> remembered = file.read();
      remembered.forEach(consumer -> written.put(consumer.id(), consumer.created()));
      return remembered;
    } catch (IOException e) {
      log.warn("Cannot load saved consumers; clients must recreate them", e);
      return List.of();
    }
  }

  /**
 * Marks recovery as complete, which allows the file to be compacted from {@code consumers}.
 */
  void recalled(Supplier<List<ServedConsumer>> consumers) {
    toRewrite = consumers;
  }

  /**
 * Records that a consumer started or advanced.
 */
  void progressed(ServedConsumer consumer) {
    if (!consumer.config().inMemory() && changes.progressed(consumer)) {
      writeSoon();
    }
  }

  /**
 * Records that a consumer closed. It must already be unregistered.
 */
  void ended(ServedConsumer consumer) {
    if (!consumer.config().inMemory() && !closed && changes.ended(consumer)) {
      writeSoon();
    }
  }

  private void writeSoon() {
    var unused = writer.schedule(this::write, DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void write() {
    try {
      Supplier<List<ServedConsumer>> all = toRewrite;
      if (all != null && (failing || file.isGrown())) {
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
    ConsumerChanges.Taken<ServedConsumer> taken = changes.take();
    var lines = new ArrayList<Map<String, Object>>();
    for (ServedConsumer consumer : taken.ended()) {
      if (written.remove(RememberedConsumer.Id.of(consumer), consumer.created())) {
        lines.add(RememberedConsumer.end(consumer));
      }
    }
    for (RememberedConsumer consumer : ask(taken.progressed(), false)) {
      lines.add(news(consumer));
    }
    if (!lines.isEmpty()) {
      file.append(lines);
    }
  }

  private Map<String, Object> news(RememberedConsumer consumer) {
    boolean known = consumer.created().equals(written.put(consumer.id(), consumer.created()));
    return known ? consumer.progress() : consumer.all();
  }

  private void rewrite(List<ServedConsumer> consumers)
      throws IOException, InterruptedException, TimeoutException {
    var lines = new ArrayList<Map<String, Object>>();
    var kept = new HashMap<RememberedConsumer.Id, Instant>();
    for (RememberedConsumer consumer : ask(consumers, false)) {
      kept.put(consumer.id(), consumer.created());
      lines.add(consumer.all());
    }
    file.rewrite(lines);
    written.clear();
    written.putAll(kept);
  }

  /**
 * Takes a checkpoint on each consumer's thread and optionally closes the consumer there.
 */
  private static List<RememberedConsumer> ask(List<ServedConsumer> consumers, boolean end)
      throws InterruptedException, TimeoutException {
    var asked = new ArrayList<CompletableFuture<@Nullable RememberedConsumer>>();
    for (ServedConsumer consumer : consumers) {
      if (!consumer.config().inMemory()) {
        try {
          asked.add(CompletableFuture.supplyAsync(() -> answer(consumer, end), consumer.home()));
        } catch (RejectedExecutionException stopped) {
          log.debug("Cannot save consumer {}: its thread has stopped", consumer.config().name());
        }
      }
    }
    var answers = new ArrayList<RememberedConsumer>();
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    for (CompletableFuture<@Nullable RememberedConsumer> answer : asked) {
      try {
        RememberedConsumer known =
            answer.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        if (known != null) {
          answers.add(known);
        }
      } catch (ExecutionException e) {
        log.warn("Cannot read the position of a consumer", e.getCause());
      }
    }
    return answers;
  }

  private static @Nullable RememberedConsumer answer(ServedConsumer consumer, boolean end) {
    RememberedConsumer known = consumer.remember();
    if (end) {
      consumer.endNow();
    }
    return known;
  }

  /**
 * Writes final checkpoints and closes the consumers. Blocks for at most a few seconds. Idempotent.
 */
  void close(List<ServedConsumer> consumers) {
    if (closed) {
      return;
    }
    closed = true;
    writer.execute(() -> writeLast(consumers));
    writer.shutdown();
    try {
      if (!writer.awaitTermination(3 * PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        log.warn("Timed out saving consumers at shutdown; clients may have to recreate them");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeLast(List<ServedConsumer> consumers) {
    try {
      append();
      var lines = new ArrayList<Map<String, Object>>();
      for (RememberedConsumer consumer : ask(consumers, true)) {
        lines.add(news(consumer));
      }
      file.append(lines);
    } catch (IOException | TimeoutException e) {
      log.warn("Cannot save consumers at shutdown; clients may have to recreate them", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

}
