package io.holdfast.node.internal;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.cluster.Cluster;
import io.holdfast.raft.internal.store.DurableNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the default quota in line with the nodes' heaps and applies a configured one (guarantee
 * G47). All changes go through the log, so every replica rejects the same writes. Thread-safe; the
 * polling state is confined to one task at a time.
 */
public final class QuotaManager implements QuotaControl {
  private static final Log log = Log.of(QuotaManager.class);

  /**
   * Taking or installing a snapshot can hold the state twice. Buffers and garbage need the rest.
   */
  private static final int HEAP_DIVISOR = 4;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
  private static final Duration HEAP_TIMEOUT = Duration.ofMillis(500);
  private static final int QUICK_RETRIES = 10;

  private final LocalStore store;
  private final @Nullable Cluster cluster;
  private final Scheduler scheduler;

  /** The configured quota until it has been stored. */
  private @Nullable Long configured;

  private int failures;

  /**
   * Creates a manager.
   *
   * @param configured the quota to set, or null to keep the stored one
   */
  public QuotaManager(DurableNode node, @Nullable Long configured, Scheduler scheduler) {
    this.store = node.store();
    this.cluster = node.cluster().map(Cluster.class::cast).orElse(null);
    this.configured = configured;
    this.scheduler = scheduler;
  }

  /** Sets the quota: on a standalone node now, and in a cluster once it has a leader. */
  public void start() {
    if (cluster == null) {
      poll();
    } else {
      scheduler.execute(this::poll);
    }
  }

  private void poll() {
    Duration pause = POLL_INTERVAL;
    try {
      boolean leader = cluster == null || cluster.isLeader();
      try {
        if (leader) {
          applyDefault();
        }
      } finally {
        applyConfigured();
      }
      if (leader) {
        upgradeReserve();
      }
      if (cluster == null) {
        warnIfFull();
        return;
      }
      failures = 0;
      pause = leader ? CHECK_INTERVAL : POLL_INTERVAL;
    } catch (StoreClosedException e) {
      return;
    } catch (HoldfastException e) {
      if (++failures == QUICK_RETRIES && isLegacy()) {
        log.warn("The default quota is not in effect yet: {}", e.getMessage());
      }
      if (failures >= QUICK_RETRIES && (cluster == null || cluster.isLeader())) {
        pause = CHECK_INTERVAL;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    scheduler.schedule(pause, this::poll);
  }

  private void applyDefault() throws InterruptedException {
    if (store.view().quotaSource() == QuotaSource.EXPLICIT) {
      return;
    }
    long bytes = Waiting.on(defaultBytes());
    if (isLegacy() || status().quota() != bytes) {
      QuotaStatus now = Waiting.on(submit(new Command.DefaultQuota(bytes, false)));
      if (now.isDefault() && configured == null) {
        log.info("Set the state quota to its default of {} bytes, a quarter of the heap", bytes);
      }
      if (cluster != null) {
        warnIfFull();
      }
    }
  }

  private void upgradeReserve() throws InterruptedException {
    if (!store.view().isReserveUpgraded()) {
      Waiting.on(submit(new Command.UpgradeReserve()));
    }
  }

  private void applyConfigured() throws InterruptedException {
    Long bytes = configured;
    if (bytes == null) {
      return;
    }
    Waiting.on(store.readBarrier());
    boolean legacy = isLegacy();
    QuotaStatus before = status();
    if (before.isDefault() || before.quota() != bytes) {
      Waiting.on(setQuota(bytes));
    }
    // The first release's state cannot record that the absence of a quota is deliberate.
    if (!legacy || bytes != StateUsage.NO_QUOTA) {
      configured = null;
    }
  }

  private void warnIfFull() {
    QuotaStatus now = status();
    if (now.quota() != StateUsage.NO_QUOTA && now.used() >= now.quota()) {
      log.warn(
          "The state uses {} bytes and its quota is {}; growth is rejected until keys are"
              + " deleted",
          now.used(),
          now.quota());
    }
  }

  private boolean isLegacy() {
    return store.view().quotaSource() == QuotaSource.LEGACY;
  }

  private CompletableFuture<Long> smallestHeap() {
    return cluster == null
        ? CompletableFuture.completedFuture(Runtime.getRuntime().maxMemory())
        : cluster.smallestHeap();
  }

  private CompletableFuture<Long> defaultBytes() {
    return smallestHeap().thenApply(bytes -> bytes / HEAP_DIVISOR);
  }

  /** Adds the heap to a result. A node that does not answer soon leaves it unknown. */
  private CompletableFuture<QuotaStatus> withHeap(CompletableFuture<QuotaStatus> result) {
    CompletableFuture<Long> heap =
        smallestHeap()
            .exceptionally(unreachable -> 0L)
            .completeOnTimeout(0L, HEAP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    return onWorker(
        result.thenCombine(
            heap,
            (now, bytes) -> new QuotaStatus(now.used(), now.quota(), now.isDefault(), bytes)));
  }

  @Override
  public CompletableFuture<QuotaStatus> quota() {
    return withHeap(store.readBarrier().thenApply(passed -> status()));
  }

  @Override
  public CompletableFuture<QuotaStatus> setQuota(long bytes) {
    long before = status().quota();
    return withHeap(submit(new Command.SetQuota(bytes)))
        .thenApply(now -> {
          log.info("Set the state quota to {} (was {})", text(bytes), text(before));
          long heap = Runtime.getRuntime().maxMemory();
          if (bytes > heap / 3) {
            log.warn(
                "The quota exceeds a third of this node's heap of {} bytes; it may run out of memory",
                heap);
          }
          return now;
        });
  }

  @Override
  public CompletableFuture<QuotaStatus> resetQuota() {
    return withHeap(
        onWorker(store.readBarrier().thenCompose(passed -> defaultBytes()))
            .thenCompose(bytes -> submit(new Command.DefaultQuota(bytes, true))));
  }

  private CompletableFuture<QuotaStatus> submit(Command command) {
    return onWorker(store.submit(command).thenApply(outcome -> status()));
  }

  /** Keeps callers' callbacks off the apply thread and the peer event loop. */
  private <T> CompletableFuture<T> onWorker(CompletableFuture<T> result) {
    // Unlike the scheduler, a mailbox still delivers the result after the node has closed.
    return result.whenCompleteAsync((value, failure) -> {}, new Mailbox(scheduler));
  }

  private QuotaStatus status() {
    StateUsage usage = store.view().usage();
    return new QuotaStatus(
        usage.bytes(), usage.quota(), store.view().quotaSource() == QuotaSource.DEFAULT);
  }

  private static String text(long bytes) {
    return bytes == StateUsage.NO_QUOTA ? "none" : bytes + " bytes";
  }
}
