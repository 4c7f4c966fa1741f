package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.ExpiringHolds;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.DrainReport;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * The locks that a closed client keeps for {@linkplain HoldWork running work}. Each is handed over
 * when its work stops, or else expires with its lease. Thread-safe, except for {@link #keep}.
 */
public final class KeptLocks {
  private static final Log log = Log.of(Session.LOGGER);
  private static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

  private final Session session;

  /** The number of kept locks of each lease. Confined to the session's mailbox. */
  private final Map<SessionLease, Integer> counts = new HashMap<>();

  /** The hand-over of each task's lock. */
  private volatile Map<HeldLock, CompletableFuture<?>> tasks = Map.of();

  /** When the first of those locks becomes unsafe, on the monotonic clock. */
  private volatile long deadlineNanos;

  private volatile Scheduler.Cancellation reportTimer = () -> {};
  private volatile List<String> reported = List.of();

  KeptLocks(Session session) {
    this.session = session;
  }

  /** Returns the holds of a drain that the client's own warning has not named. */
  public List<DrainReport.Left> unreported(DrainReport report) {
    List<String> named = reported;
    return report.left().stream().filter(left -> !named.contains(left.lock())).toList();
  }

  /** Keeps the locks. Called in the mailbox task that closes the session. */
  void keep(Iterable<HeldLock> working) {
    var handOvers = new HashMap<HeldLock, CompletableFuture<?>>();
    for (HeldLock held : working) {
      held.lease().keepAfterClose();
      counts.merge(held.lease(), 1, Integer::sum);
      var handOver =
          held.work.outcome.thenComposeAsync(
              outcome -> outcome == HoldWork.Outcome.STOPPED ? handOver(held) : DONE,
              session::postUrgent);
      if (held.work.isTask()) {
        handOvers.put(held, handOver);
        ExpiringHolds.add(held.owner().key()); // So that kv-junit reports no leak.
      }
    }
    Duration safe =
        handOvers.keySet().stream()
            .map(held -> held.lease().safeTimeLeft())
            .min(Duration::compareTo)
            .orElse(Duration.ZERO);
    deadlineNanos = session.clock.nanos() + safe.toNanos();
    tasks = Map.copyOf(handOvers);
    if (!handOvers.isEmpty()) {
      // Closing may wait for a store that is cut off until the lease has expired.
      reportTimer = session.scheduler.schedule(safe, this::report);
    }
  }

  private CompletableFuture<Void> handOver(HeldLock held) {
    boolean last = counts.merge(held.lease(), -1, Integer::sum) == 0;
    return last ? held.lease().deleteKept() : held.releaseFromKeptLease().thenAccept(outcome -> {});
  }

  /** Returns the hand-over of a task's lock, or a completed future if the lock was not kept. */
  CompletableFuture<?> whenFreed(HeldLock held) {
    return tasks.getOrDefault(held, DONE);
  }

  /** Returns whether a running task cannot stop while this thread waits. */
  public boolean needsCurrentThread() {
    return tasks.keySet().stream().anyMatch(HeldLock::needsCurrentThread);
  }

  /**
   * Waits until the tasks have stopped and their locks are handed over, or {@code firstClose}
   * completes.
   */
  public void await(Duration timeout, CompletableFuture<?> firstClose) {
    var handOvers =
        tasks.keySet().stream()
            .filter(Predicate.not(HeldLock::needsCurrentThread))
            .map(this::whenFreed)
            .toArray(CompletableFuture<?>[]::new);
    var done = CompletableFuture.anyOf(CompletableFuture.allOf(handOvers), firstClose);
    // After one TTL, nothing is left to hand over.
    Duration ttl = session.options.leaseTtl();
    Duration left = Durations.min(timeout, ttl);
    // The timer may have ended with the client's scheduler.
    Duration safe = Duration.ofNanos(Math.max(0, deadlineNanos - session.clock.nanos()));
    if (safe.compareTo(left) < 0 && !completes(done, safe)) {
      report();
      left = left.minus(safe);
    }
    if (!completes(done, left)) {
      log.debug("Not all locks were handed over; they will expire with their lease");
    }
  }

  private static boolean completes(CompletableFuture<?> step, Duration timeout) {
    try {
      Closing.await(() -> step, timeout);
      return true;
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  /** Warns once of the tasks that may still be running. */
  public synchronized void report() {
    reportTimer.cancel();
    List<String> names =
        tasks.keySet().stream()
            .filter(held -> held.work.isRunning())
            .map(HeldLock::name)
            .distinct()
            .sorted()
            .toList();
    if (!names.isEmpty() && reported.isEmpty()) {
      reported = names;
      log.warn(
          "The lock client has closed, but work may still run under the locks {}. Another client"
              + " can take them when their lease expires, within {}. To let work finish, call"
              + " drain before close, with a timeout that is long enough",
          names,
          DurationText.display(session.options.leaseTtl()));
    }
  }
}
