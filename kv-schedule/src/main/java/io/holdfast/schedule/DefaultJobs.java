package io.holdfast.schedule;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Election;
import io.holdfast.election.Elections;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.hold.DrainLimit;
import io.holdfast.schedule.internal.model.JobReport;
import io.holdfast.schedule.internal.model.JobState;
import io.holdfast.schedule.internal.model.LocalJobs;
import io.holdfast.schedule.internal.model.RetryRequest;
import io.holdfast.schedule.internal.runner.JobControl;
import io.holdfast.schedule.internal.runner.JobDispatcher;
import io.holdfast.schedule.internal.runner.JobRunners;
import io.holdfast.schedule.internal.runner.SpreadDispatcher;
import io.holdfast.schedule.internal.runner.Successors;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Jobs} with a leader election or with partitions. Thread-safe: definitions
 * change under its monitor, and job state is confined to a mailbox.
 */
final class DefaultJobs implements Jobs, LocalJobs {
  private static final Log log = Log.of(DefaultJobs.class);

  /** The longest delay that fits in a long of nanoseconds: 292 years. */
  private static final Duration MAX_DELAY = Duration.ofNanos(Long.MAX_VALUE);

  /** How often a draining leader looks for a successor. */
  private static final Duration HAND_OVER_INTERVAL = Duration.ofSeconds(1);

  private final KeyValueStore store;
  private final LocksOptions options;
  private final Scheduler scheduler;
  private final Runnable whenClosed;
  private final Elections elections;
  private final Election election;

  /** Holds the drain locks, which outlast the leadership. It has no lease until a drain. */
  private final Locks drainLocks;

  private final Supervisor supervisor;
  private final Mailbox mailbox;
  private final JobRunners runners;
  private final JobControl control;
  private final Set<String> names = new HashSet<>();
  private final CompletableFuture<Void> firstJob = new CompletableFuture<>();
  private boolean started;
  private Executor whenReady = Runnable::run;
  private boolean draining;
  private volatile @Nullable Candidacy candidacy;
  private volatile @Nullable SpreadDispatcher spread;

  /** Completes when leadership has been released; null until shutdown starts. */
  private final AtomicReference<@Nullable CompletableFuture<Void>> leaving =
      new AtomicReference<>();

  DefaultJobs(KeyValueStore store, LocksOptions options, Runnable whenClosed) {
    this.store = store;
    this.options = options;
    this.scheduler = options.scheduler();
    this.whenClosed = whenClosed;
    store.capabilities().requireOwnedKeysAndTransactions("jobs");
    this.elections = Elections.on(store, options);
    this.election = elections.election(JobReport.ELECTION);
    this.drainLocks = Locks.on(store, options);
    this.control = new JobControl(store, options.bucket());
    this.supervisor = new Supervisor("the job scheduler", scheduler);
    this.mailbox = supervisor.mailbox();
    this.runners = new JobRunners(this::openBucket, options, mailbox);
  }

  /** Opens the bucket. Querying the leader first creates it with the settings an election needs. */
  private CompletionStage<Bucket> openBucket() {
    return election.leaderAsync().thenCompose(leader -> store.bucketAsync(options.bucket()));
  }

  @Override
  public void start(Job... jobs) {
    if (jobs.length == 0) {
      throw new InvalidArgumentException("start() requires at least one job");
    }
    start(JobOptions.DEFAULT, jobs);
  }

  @Override
  public synchronized void start(JobOptions how, Job... jobs) {
    var distinct = new HashSet<String>();
    for (Job job : jobs) {
      if (!distinct.add(job.name())) {
        throw duplicate(job);
      }
    }
    if (started) {
      throw new IllegalStateException("jobs are already started: call add() for further jobs");
    }
    checkOpen("start jobs");
    started = true;
    runners.limitRuns(how.maxConcurrentRuns());
    var spreading =
        how.isSpread()
            ? new SpreadDispatcher(store, this::openBucket, runners, options, supervisor)
            : null;
    spread = spreading;
    for (Job job : jobs) {
      add(job);
    }
    whenReady.execute(this::campaign);
  }

  @Override
  public synchronized void campaignThrough(Executor whenReady) {
    this.whenReady = whenReady;
  }

  private synchronized void campaign() {
    if (draining) {
      return;
    }
    var spreading = spread;
    if (spreading != null) {
      spreading.start(election);
      supervisor.start(spreading);
    } else {
      var dispatcher = new JobDispatcher(this::openBucket, runners, options, supervisor);
      candidacy = election.startCandidacy(Successors.RESPECTS_DRAIN_LOCKS, dispatcher);
      supervisor.start(dispatcher.supervised(candidacy));
    }
  }

  private void checkOpen(String operation) {
    if (draining) {
      throw new UnavailableException("cannot " + operation + ": the job scheduler is closed");
    }
  }

  private static InvalidArgumentException duplicate(Job job) {
    return new InvalidArgumentException("duplicate job name '" + job.name() + "'");
  }

  @Override
  public synchronized void add(Job job) {
    if (!started) {
      throw new IllegalStateException("cannot add job '" + job.name() + "': call start() first");
    }
    checkOpen("add job '" + job.name() + "'");
    if (names.contains(job.name())) {
      throw duplicate(job);
    }
    // The partition comes first, because there may be too many.
    if (spread != null) {
      spread.add(job.name());
    }
    names.add(job.name());
    runners.add(job.spec());
    firstJob.complete(null);
  }

  @Override
  public CompletionStage<Void> firstJob() {
    return firstJob;
  }

  @Override
  public synchronized boolean remove(String job) {
    if (!names.remove(job)) {
      return false;
    }
    runners.remove(job);
    if (spread != null) {
      spread.remove(job);
    }
    return true;
  }

  @Override
  public CompletableFuture<Void> forgetAsync(String job) {
    remove(job);
    return control.forget(job);
  }

  @Override
  public CompletableFuture<Void> triggerAsync(String job) {
    return control.change(
        job, state -> state.isTriggered() ? Optional.empty() : Optional.of(state.trigger()));
  }

  @Override
  public CompletableFuture<Void> retryAsync(String job, Instant scheduled) {
    var request = new RetryRequest(scheduled, scheduler.clock().wallTime());
    return control.change(job, JobReport.filters(job), request::plan);
  }

  @Override
  public CompletableFuture<Void> pauseAsync(String job) {
    return control.change(
        job, state -> state.isPaused() ? Optional.empty() : Optional.of(state.pause()));
  }

  @Override
  public CompletableFuture<Void> resumeAsync(String job) {
    return control.change(
        job,
        state ->
            state.isPaused()
                ? Optional.of(state.enableTicks(scheduler.clock().wallTime()))
                : Optional.empty());
  }

  @Override
  public CompletableFuture<JobStatus> statusAsync(String job) {
    return control.state(job).thenApply(JobState::status);
  }

  @Override
  public CompletableFuture<List<JobStatus>> statusesAsync() {
    return control.states().thenApply(jobs -> jobs.stream().map(JobState::status).toList());
  }

  @Override
  public CompletableFuture<Boolean> drainAsync(Duration timeout) {
    return stop(timeout, DrainLimit.of(options));
  }

  /** Waits for the runs until {@code timeout}, and then for the shutdown until {@code limit}. */
  private CompletableFuture<Boolean> stop(Duration timeout, Duration limit) {
    var idle = runners.drain(drainLocks);
    var leavingAlready = leaving.get();
    if (leavingAlready != null) {
      return awaitShutdown(limit, leavingAlready).thenApply(left -> idle.isDone());
    }
    if (tryBeginDrain()) {
      var _ = spread != null ? spread.leave() : runners.detached().thenRun(() -> handOver(idle));
    }
    return within(timeout, idle)
        .thenCompose(finished -> awaitShutdown(limit, shutDown(idle)).thenApply(left -> finished));
  }

  /** Synchronized, so that a campaign has either begun or never will. */
  private synchronized boolean tryBeginDrain() {
    boolean first = !draining;
    draining = true;
    return first;
  }

  private CompletableFuture<Void> awaitShutdown(Duration limit, CompletableFuture<Void> shutdown) {
    return within(limit, shutdown)
        .thenAccept(inTime -> {
          if (!inTime) {
            warnOfTimeout();
          }
        });
  }

  private static void warnOfTimeout() {
    log.warn(
        "Timed out releasing job leadership; another process can take over once the lease expires");
  }

  /** Resigns during a drain as soon as a successor can run the other jobs. */
  private void handOver(CompletableFuture<Void> idle) {
    if (idle.isDone() || leaving.get() != null) {
      return;
    }
    var _ =
        openBucket()
            .thenCompose(Successors::exist)
            .whenComplete((ready, error) -> {
              if (error == null && ready) {
                var unusedResignation = resign();
              } else {
                scheduler.schedule(HAND_OVER_INTERVAL, () -> handOver(idle));
              }
            });
  }

  /** Completes with true when {@code step} does, or with false when the timeout expires. */
  private CompletableFuture<Boolean> within(Duration timeout, CompletableFuture<Void> step) {
    var inTime = new CompletableFuture<Boolean>();
    Duration delay = Durations.min(timeout, MAX_DELAY);
    var end = scheduler.schedule(delay, () -> inTime.complete(false));
    var _ =
        step.whenComplete((done, failure) -> {
          end.cancel();
          if (failure == null) {
            inTime.complete(true);
          } else {
            inTime.completeExceptionally(failure);
          }
        });
    return inTime;
  }

  /**
   * Interrupts runs and resigns. Runs get half the close timeout to stop. The other half is for
   * resigning, which must finish before {@link #close} returns and the caller closes the store.
   */
  private CompletableFuture<Void> shutDown(CompletableFuture<Void> idle) {
    var left = new CompletableFuture<Void>();
    var earlier = leaving.compareAndExchange(null, left);
    if (earlier != null) {
      return earlier;
    }
    runners.interrupt();
    var spreading = spread;
    var _ =
        within(options.closeTimeout().dividedBy(2), spreading == null ? idle : spreading.leave())
            .thenCompose(ended -> spreading == null ? resign() : spreading.closeAsync())
            .thenCompose(resigned ->
                CompletableFuture.allOf(
                    elections.drainAsync(Duration.ZERO), drainLocks.closeAsync()))
            .thenAccept(drained -> {
              elections.close();
              supervisor.close();
              whenClosed.run();
            })
            .whenComplete((closed, failure) -> {
              if (failure == null) {
                left.complete(null);
              } else {
                left.completeExceptionally(failure);
              }
            });
    return left;
  }

  private CompletableFuture<Void> resign() {
    var current = candidacy;
    return current == null ? CompletableFuture.completedFuture(null) : current.closeAsync();
  }

  @Override
  public void close() {
    try {
      Closing.await(() -> stop(Duration.ZERO, MAX_DELAY), options.closeTimeout());
    } catch (TimeoutException e) {
      warnOfTimeout();
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected failure while closing the job scheduler", e);
    }
  }
}
