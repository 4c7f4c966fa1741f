package io.holdfast.raft.internal.startup;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.raft.internal.cluster.JoinRequiredException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Finds out whether an empty node can join a cluster that appeared after the node had started, as a
 * restored one does. Thread-safe.
 */
final class JoinWatch {
  private static final Log logger = Log.of(JoinWatch.class);

  /** A restored node offers no join token until it has committed its member list. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final BooleanSupplier hasToken;
  private final Consumer<HoldfastException> stop;
  private final Runnable onRefused;
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile boolean refused;

  /**
   * Creates an idle watch.
   *
   * @param hasToken asks the peers once, and blocks until they have responded
   * @param stop stops the node, so that it can be opened again to join
   * @param onRefused runs if no peer offers a join token in time
   */
  JoinWatch(BooleanSupplier hasToken, Consumer<HoldfastException> stop, Runnable onRefused) {
    this.hasToken = hasToken;
    this.stop = stop;
    this.onRefused = onRefused;
  }

  /** Starts to ask the peers, unless it has already. */
  void start() {
    if (started.compareAndSet(false, true)) {
      logger.info("A running cluster expects another instance of this node; asking to join it");
      DaemonThreads.create("holdfast-join", this::run).start();
    }
  }

  /** Returns whether the node is asking, or about to join. */
  boolean isPending() {
    return started.get() && !refused;
  }

  private void run() {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try {
      do {
        if (hasToken.getAsBoolean()) {
          stop.accept(new JoinRequiredException());
          return;
        }
        TimeUnit.NANOSECONDS.sleep(RETRY_DELAY.toNanos());
      } while (System.nanoTime() - end < 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (HoldfastException e) {
      logger.warn("Could not ask the peers for a join token: {}", e.getMessage());
    }
    refused = true;
    onRefused.run();
  }
}
