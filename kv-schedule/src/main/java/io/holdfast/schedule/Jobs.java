package io.holdfast.schedule;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Schedules jobs across several processes so that only one of them runs each tick. Thread-safe;
 * create one per process and close it on shutdown.
 *
 * <pre>{@code
 * try (Jobs jobs = Jobs.on(store)) {
 *   jobs.start(
 *       Job.every("import", Duration.ofMinutes(5), run -> processBatch("inbox", run.token())));
 *   awaitShutdown();
 *   jobs.drain(Duration.ofMinutes(1)); // Lets an active run finish.
 * }
 * }</pre>
 *
 * <p>The processes {@linkplain JobOptions#spread spread} the jobs among them, or {@linkplain
 * JobOptions#onLeader elect a leader} that runs all. Any process can trigger, retry, pause or
 * inspect a job, even without calling {@link #start(Job...) start}. Those operations fail like
 * those of a {@link io.holdfast.kv.Bucket}, and with {@link io.holdfast.kv.NotFoundException} if no
 * process has registered the job yet.
 *
 * <p>A run costs about eight small requests, and an idle job one a minute. When several ticks
 * become due during a run, all but the latest are counted as skipped.
 */
public interface Jobs extends AutoCloseable {
  /** The default bucket for jobs and their election. */
  String BUCKET = "jobs";

  /**
   * Creates a job scheduler with default options and its own threads.
   *
   * @param store the store that the processes share
   * @return the job scheduler
   * @throws io.holdfast.kv.InvalidArgumentException if the store does not support owned keys and
   *     transactions
   */
  static Jobs on(KeyValueStore store) {
    return on(store, options -> options);
  }

  /**
   * Creates a job scheduler with its own threads.
   *
   * @param store the store that the processes share
   * @param adjust customizes the default options, as in {@code options -> options.owner("host-1")}
   * @return the job scheduler
   * @throws io.holdfast.kv.InvalidArgumentException if the store does not support owned keys and
   *     transactions
   */
  static Jobs on(KeyValueStore store, UnaryOperator<LocksOptions> adjust) {
    var scheduler = ThreadScheduler.create("holdfast-jobs");
    return Closing.onFailure(
        scheduler::close,
        () ->
            new DefaultJobs(
                store,
                adjust.apply(LocksOptions.on(scheduler)).bucketUnlessSet(BUCKET),
                scheduler::close));
  }

  /**
   * Creates a job scheduler on the caller's threads; each active run occupies one. The bucket
   * defaults to {@link #BUCKET}. It must be the same in all processes and used for nothing else.
   * After a process crashes, its jobs do not run for {@link LocksOptions#leaseTtl}.
   *
   * @param store the store that the processes share
   * @param options the election options, including the scheduler
   * @return the job scheduler
   * @throws io.holdfast.kv.InvalidArgumentException if the store does not support owned keys and
   *     transactions
   */
  static Jobs on(KeyValueStore store, LocksOptions options) {
    return new DefaultJobs(store, options.bucketUnlessSet(BUCKET), () -> {});
  }

  /**
   * Joins the processes among which the jobs are spread.
   *
   * @param jobs the jobs that this process can run
   * @throws io.holdfast.kv.InvalidArgumentException if there are no jobs or two have the same name
   * @throws IllegalStateException if already started
   */
  void start(Job... jobs);

  /**
   * Starts like {@link #start(Job...)}, with options.
   *
   * @param options how this process runs jobs
   * @param jobs the first jobs, possibly none
   * @throws io.holdfast.kv.InvalidArgumentException if two jobs have the same name
   * @throws IllegalStateException if already started
   */
  void start(JobOptions options, Job... jobs);

  /**
   * Defines another job in this process. Add it in every process that may run it. Its ticks count
   * from the first such call.
   *
   * @param job the job
   * @throws io.holdfast.kv.InvalidArgumentException if this process has a job with that name
   * @throws IllegalStateException if not started
   * @throws io.holdfast.kv.UnavailableException if draining or closed
   */
  void add(Job job);

  /**
   * Stops scheduling a job in this process. An active run continues, and the history is kept. To
   * change a job, remove it and add it again.
   *
   * <p>If the job is added again within 30 seconds, the ticks in between count.
   *
   * @param job the job's name
   * @return whether this process had such a job
   */
  boolean remove(String job);

  /**
   * {@linkplain #remove Removes} a job from this process and deletes all that is stored about it:
   * its runs, its pause, and pending triggers and attempts. An active run continues, but is not
   * recorded. A process that still defines the job registers it again as a new one. Succeeds if the
   * job is unknown, so every process can call it.
   *
   * @param job the job's name
   * @return a future that completes when the job is deleted
   */
  CompletableFuture<Void> forgetAsync(String job);

  /**
   * Removes a job and deletes all that is stored about it; see {@link #forgetAsync}.
   *
   * @param job the job's name
   * @throws InterruptedException if interrupted while waiting
   */
  default void forget(String job) throws InterruptedException {
    Waiting.on(forgetAsync(job));
  }

  /**
   * Requests one run as soon as the job is idle, even if it is paused. Repeated requests, and a
   * tick that is due by then, are merged into that run.
   *
   * @param job the job's name
   * @return a future that completes when the request is stored
   */
  CompletableFuture<Void> triggerAsync(String job);

  /**
   * Requests one run and returns when the request is stored; see {@link #triggerAsync}.
   *
   * @param job the job's name
   * @throws InterruptedException if interrupted while waiting
   */
  default void trigger(String job) throws InterruptedException {
    Waiting.on(triggerAsync(job));
  }

  /**
   * Requests another attempt at a tick that has failed, was interrupted or was missed, with the
   * tick's own {@link Run#scheduled} time. It starts as soon as the job is idle, even if the job is
   * paused or has no attempts left, and ends the tick's backoff. Repeated requests are merged.
   *
   * <p>The future fails with {@link io.holdfast.kv.AlreadyExistsException} if the tick is running
   * or has succeeded, with {@link io.holdfast.kv.NotFoundException} if no {@linkplain Job#keeping
   * stored run} shows or counts it, and with {@link io.holdfast.kv.LimitExceededException} if 100
   * other ticks wait for an attempt.
   *
   * @param job the job's name
   * @param scheduled the time of the tick
   * @return a future that completes when the request is stored
   */
  CompletableFuture<Void> retryAsync(String job, Instant scheduled);

  /**
   * Requests another attempt at a tick and returns when the request is stored; see {@link
   * #retryAsync}.
   *
   * @param job the job's name
   * @param scheduled the time of the tick
   * @throws InterruptedException if interrupted while waiting
   */
  default void retry(String job, Instant scheduled) throws InterruptedException {
    Waiting.on(retryAsync(job, scheduled));
  }

  /**
   * Suspends scheduled runs, reruns and retries in all processes until {@link #resumeAsync}. An
   * active run continues.
   *
   * @param job the job's name
   * @return a future that completes when the job is paused
   */
  CompletableFuture<Void> pauseAsync(String job);

  /**
   * Pauses a job; see {@link #pauseAsync}.
   *
   * @param job the job's name
   * @throws InterruptedException if interrupted while waiting
   */
  default void pause(String job) throws InterruptedException {
    Waiting.on(pauseAsync(job));
  }

  /**
   * Resumes a job from its next tick. Ticks during the pause are not run. Does nothing if the job
   * is not paused.
   *
   * @param job the job's name
   * @return a future that completes when the job is resumed
   */
  CompletableFuture<Void> resumeAsync(String job);

  /**
   * Resumes a paused job; see {@link #resumeAsync}.
   *
   * @param job the job's name
   * @throws InterruptedException if interrupted while waiting
   */
  default void resume(String job) throws InterruptedException {
    Waiting.on(resumeAsync(job));
  }

  /**
   * Reads a job's recent runs and whether it is paused.
   *
   * @param job the job's name
   * @return a future with the status
   */
  CompletableFuture<JobStatus> statusAsync(String job);

  /**
   * Reads a job's recent runs and whether it is paused.
   *
   * @param job the job's name
   * @return the status
   * @throws InterruptedException if interrupted while waiting
   */
  default JobStatus status(String job) throws InterruptedException {
    return Waiting.on(statusAsync(job));
  }

  /**
   * Reads the status of every job that a process has registered.
   *
   * @return a future with the statuses, sorted by name
   */
  CompletableFuture<List<JobStatus>> statusesAsync();

  /**
   * Reads the status of every job that a process has registered.
   *
   * @return the statuses, sorted by name
   * @throws InterruptedException if interrupted while waiting
   */
  default List<JobStatus> statuses() throws InterruptedException {
    return Waiting.on(statusesAsync());
  }

  /**
   * Shuts down gracefully: stops starting runs, waits for active ones and interrupts any that
   * remain. Another process takes over the other jobs meanwhile, and each active job once its run
   * has ended.
   *
   * <p>If the store is down, it ends within {@code timeout} plus the longer of {@link
   * LocksOptions#leaseTtl} and {@link LocksOptions#closeTimeout}, and the lease expires.
   *
   * @param timeout how long to wait before interrupting
   * @return a future with true if all runs finished in time
   */
  CompletableFuture<Boolean> drainAsync(Duration timeout);

  /**
   * Shuts down gracefully; see {@link #drainAsync}.
   *
   * @param timeout how long to wait before interrupting active runs
   * @return true if all runs finished in time
   * @throws InterruptedException if interrupted while waiting
   */
  default boolean drain(Duration timeout) throws InterruptedException {
    return Waiting.on(drainAsync(timeout));
  }

  /**
   * Interrupts active runs and releases leadership within {@link LocksOptions#closeTimeout}, even
   * on an interrupted thread. If a run is still active after half that time, the next leader starts
   * its job only when the run has ended or one lease TTL has passed; after that, only {@link
   * Run#token} protects its writes. Idempotent.
   */
  @Override
  void close();
}
