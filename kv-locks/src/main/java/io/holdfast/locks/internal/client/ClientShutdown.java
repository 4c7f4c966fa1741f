package io.holdfast.locks.internal.client;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.internal.hold.DrainLimit;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.KeptLocks;
import io.holdfast.locks.internal.session.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Closes a lock client, in these phases:
 *
 * <ol>
 *   <li><b>Draining</b>, only after {@link #drainAsync}. Calls fail, and the lease is renewed until
 *       the last hold has ended or the drain times out.
 *   <li><b>Ending the leases</b>, from {@link #endLeases}. Renewals stop, and each remaining hold
 *       is lost, which interrupts its task or cancels its stage. A lease without running work is
 *       deleted, and all its locks with it. Any other lease stays in the store: {@link KeptLocks}
 *       keeps the locks of that work, and the rest are released one by one.
 *   <li><b>Closed</b>, from {@link #finish}, once the store has answered or the client has given up
 *       on it. The futures of closing complete, and the client's own threads end.
 *   <li><b>Handing over.</b> Each kept lock is released when its work stops, or else expires with
 *       the lease. Only {@link #close} waits for this.
 * </ol>
 *
 * <p>One warning names the tasks that may still run. It comes when the first {@link #close} stops
 * waiting, or in phase 3 if none is waiting, and always before the lease can expire.
 *
 * <p>Thread-safe. Phases 1 and 2 run in the session's mailbox.
 */
final class ClientShutdown {
  private static final Log log = Log.of(LockClient.class);

  private final Session session;
  private final HoldRegistry holds;
  private final Runnable closeObservations;
  private final Runnable afterClose;

  /** Completed at the start of phase 2, with the holds that were not released by then. */
  private final CompletableFuture<DrainReport> drained = new CompletableFuture<>();

  /** Completed at the end of phase 2, when the leases are deleted or left to expire. */
  private final CompletableFuture<Void> leasesEnded = new CompletableFuture<>();

  /** Completed in phase 3, with the result of {@link #drained}. */
  private final CompletableFuture<DrainReport> closed = new CompletableFuture<>();

  /** Set by the first call of {@link #close}, and completed when that call stops waiting. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> firstCloseReturned =
      new AtomicReference<>();

  private final AtomicReference<@Nullable ShutdownDrain> shutdownHook = new AtomicReference<>();

  /**
   * Creates the shutdown of an open client.
   *
   * @param closeObservations runs in phase 2
   * @param afterClose releases resources that the client owns, in phase 3
   */
  ClientShutdown(HoldRegistry holds, Runnable closeObservations, Runnable afterClose) {
    this.session = holds.session();
    this.holds = holds;
    this.closeObservations = closeObservations;
    this.afterClose = afterClose;
  }

  /** Returns whether phase 2 has begun. */
  boolean isClosing() {
    return drained.isDone();
  }

  /** Starts phase 1, and completes in phase 3. */
  CompletableFuture<DrainReport> drainAsync(Duration longest) {
    checkNotNegative(longest);
    Runnable endLeases = endingLeases();
    session.post(() -> {
      var _ =
          drained.thenRun(() -> session.giveUpAfter(DrainLimit.of(session.options), leasesEnded));
      holds.whenEmpty(endLeases);
      session.calls.close();
      if (holds.all().isEmpty()) {
        endLeases.run();
      } else {
        session.after(longest, endLeases);
      }
    });
    return session.context.around(closed.copy());
  }

  /** Waits for phase 1, and then for phase 3 no longer than the close timeout. */
  DrainReport drainBounded(Duration longest) throws InterruptedException {
    var _ = drainAsync(longest);
    try {
      // The close timeout may be zero, but even a healthy scheduler needs some time.
      Duration limit =
          Session.clamp(longest).plus(Session.clamp(session.options.closeTimeout())).plusSeconds(1);
      drained.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | ExecutionException e) {
      log.debug("The timer of the drain did not fire; its scheduler may be closed", e);
    }
    if (!closeWithinTimeout()) {
      holds.kept().report();
    }
    if (!drained.isDone()) {
      throw new UnavailableException(
          "cannot drain the locks: their scheduler runs no tasks; drain on another thread, and close the scheduler afterwards");
    }
    return drained.join();
  }

  /** Registers a hook that drains {@code client} when the JVM shuts down. Phase 3 removes it. */
  void drainOnShutdown(LockClient client, Duration longest) {
    checkNotNegative(longest);
    var hook = new ShutdownDrain(client, Session.clamp(longest), session.options.closeTimeout());
    var before = shutdownHook.getAndSet(hook);
    if (before != null) {
      before.unregister();
    }
    hook.register();
    // The client may have closed, or the hook been replaced, before it was registered.
    if (closed.isDone() || shutdownHook.get() != hook) {
      hook.unregister();
    }
  }

  private static void checkNotNegative(Duration longest) {
    if (longest.isNegative()) {
      throw new InvalidArgumentException(
          "drain timeout must be zero or more, got " + DurationText.of(longest));
    }
  }

  /** Starts phase 2, and completes in phase 3. */
  CompletableFuture<Void> closeAsync() {
    session.post(endingLeases());
    return session.context.around(closed.thenAccept(left -> {}));
  }

  /** Starts phase 2, and waits for the end of phase 4, in all no longer than the close timeout. */
  void close() {
    var returned = new CompletableFuture<Void>();
    var earlier = firstCloseReturned.compareAndExchange(null, returned);
    Duration timeout = Session.clamp(session.options.closeTimeout());
    long startNanos = session.clock.nanos();
    try {
      // A later call from a task does not wait, or two tasks could wait for each other.
      if (closeWithinTimeout() && (earlier == null || !holds.kept().needsCurrentThread())) {
        Duration left = timeout.minusNanos(session.clock.nanos() - startNanos);
        holds.kept().await(left, earlier == null ? returned : earlier);
      }
    } finally {
      returned.complete(null);
      if (earlier == null) {
        holds.kept().report();
      }
    }
  }

  /** Starts phase 2, and returns whether phase 3 was reached within the close timeout. */
  private boolean closeWithinTimeout() {
    try {
      Closing.await(this::closeAsync, session.options.closeTimeout());
      return true;
    } catch (TimeoutException e) {
      log.warn("Timed out deleting the lease; it will expire after its TTL");
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while closing the lock client", e);
    }
  }

  /** Returns phase 2 as a task, for a shutdown by the calling thread. */
  private Runnable endingLeases() {
    Thread closing = Thread.currentThread();
    return () -> endLeases(closing);
  }

  /** Phase 2. Idempotent. */
  private void endLeases(Thread closing) {
    if (isClosing()) {
      return;
    }
    var left = holds.all().stream().map(held -> new DrainReport.Left(held.name(), held.token()));
    drained.complete(new DrainReport(left.toList()));
    session.calls.close();
    closeObservations.run();
    var unusedEnd = leasesEnded.thenRun(() -> session.post(this::completePendingReleases));
    var _ = holds.closeLeases(closing).whenComplete((nothing, error) -> leasesEnded.complete(null));
  }

  private void completePendingReleases() {
    holds.all().forEach(HeldLock::onClientClosed);
    session.runOutside(this::finish);
  }

  /** Phase 3. It runs outside the mailbox, because the callers' stages may block. */
  private void finish() {
    var firstClose = firstCloseReturned.get();
    if (firstClose == null || firstClose.isDone()) {
      holds.kept().report();
    }
    closed.complete(drained.join());
    session.futures.end();
    var hook = shutdownHook.get();
    if (hook != null) {
      hook.unregister();
    }
    afterClose.run();
  }
}
