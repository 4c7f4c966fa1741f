package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.internal.Retry;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.Group;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * What the parts of one worker share. Their state is confined to the supervisor's mailbox.
 *
 * @param group the workers of the set
 * @param notes the group of {@link Notes}
 * @param bucket opens the bucket, creating it if necessary
 */
record WorkerContext(
    PartitionKeys keys,
    LocksOptions options,
    Group group,
    Group notes,
    Supplier<CompletableFuture<Bucket>> bucket,
    Supervisor supervisor) {
  private static final Duration TTL_CAP = Duration.ofSeconds(10);

  /** Returns the unit of all waiting times: one lease TTL, but at most ten seconds. */
  static long cappedTtlNanos(LocksOptions options) {
    return Math.min(options.leaseTtl().toNanos(), TTL_CAP.toNanos());
  }

  /** Returns a waiting time, which a lease TTL under ten seconds shortens in proportion. */
  static long scaledNanos(LocksOptions options, Duration time) {
    return cappedTtlNanos(options) * time.toMillis() / TTL_CAP.toMillis();
  }

  /** Returns how long a partition may go without success: one minute by default. */
  static long successTimeoutNanos(LocksOptions options) {
    return 6 * cappedTtlNanos(options);
  }

  /** Returns how far apart two failures may be to count as a series: five minutes by default. */
  static long failureMemoryNanos(LocksOptions options) {
    return 30 * cappedTtlNanos(options);
  }

  void run(Runnable task) {
    supervisor.mailbox().run(task);
  }

  /** Runs a task in the mailbox once the future has completed in any way. */
  void when(CompletableFuture<?> future, Runnable task) {
    var _ = future.whenComplete((result, error) -> run(task));
  }

  Scheduler.Cancellation after(Duration delay, Runnable task) {
    return supervisor.scheduler().schedule(delay, () -> run(task));
  }

  /** Creates the retry of an operation, such as "join the workers". */
  Retry retry(String operation) {
    String problem = "Cannot " + operation + " of '" + keys.set() + "'";
    return Retry.within(options.leaseTtl(), problem, options.scheduler().clock(), options.random());
  }

  long nanos() {
    return options.scheduler().clock().nanos();
  }
}
