package io.holdfast.config.internal.rollout;

import io.holdfast.config.Fleet;
import io.holdfast.config.InstanceReport;
import io.holdfast.config.internal.sync.BucketOpener;
import io.holdfast.config.internal.sync.FailureMessages;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.Closing;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes an instance's report while the instance is alive. It polls for changes, so that a burst
 * of changes causes one write. Store failures are logged and retried.
 *
 * <p>Thread-safe: polls never overlap, and {@code last} passes each write's result to the next
 * poll.
 */
public final class InstanceReporter {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
  private static final Duration KEEP_ALIVE = InstanceReports.TTL.dividedBy(3);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private static final Log log = Log.of(InstanceReporter.class);

  private final BucketOpener opener;
  private final String instance;
  private final Supplier<InstanceReport> report;
  private final Scheduler scheduler;
  private final Repeating poller;
  private volatile List<String> needRestart = List.of();
  private volatile Supplier<List<String>> failedBeans = List::of;
  private volatile CompletableFuture<WriteResult> last =
      CompletableFuture.completedFuture(new WriteResult("", 0, true));

  /**
   * The result of writing a report.
   *
   * @param text the report, or empty before the first write
   * @param refreshNanos when to rewrite an unchanged report, on the monotonic clock
   */
  private record WriteResult(String text, long refreshNanos, boolean succeeded) {
    boolean isStored() {
      return succeeded && !text.isEmpty();
    }
  }

  public InstanceReporter(
      BucketOpener opener, String instance, Supplier<InstanceReport> report, Scheduler scheduler) {
    this.opener = opener;
    this.instance = instance;
    this.report = report;
    this.scheduler = scheduler;
    this.poller = new Repeating("report the configuration", scheduler, POLL_INTERVAL, this::poll);
  }

  public void start() {
    poller.startWithRecovery();
  }

  /** Adds keys to the following reports. They are no rejections, so they stop no rollout. */
  public void needRestart(List<String> keys) {
    needRestart = List.copyOf(keys);
  }

  /** Adds beans to the following reports. They stop no rollout, as some fail at every refresh. */
  public void failedBeans(Supplier<List<String>> beans) {
    failedBeans = beans;
  }

  private void poll() {
    if (!last.isDone()) {
      return;
    }
    WriteResult before = last.join();
    InstanceReport current = report.get();
    String now = InstanceReports.encode(current, needRestart, failedBeans.get());
    long nanos = scheduler.clock().nanos();
    if (!now.equals(before.text) || nanos - before.refreshNanos >= 0) {
      last =
          write(now, current.staged() > 0 && !current.refusals().isEmpty())
              .handle((revision, failure) -> result(now, nanos, failure, before))
              .toCompletableFuture();
    }
  }

  private CompletionStage<?> write(String text, boolean refusesStaged) {
    var open = opener.store();
    if (open.isEmpty()) {
      return CompletableFuture.failedFuture(
          new UnavailableException("not connected to the store yet"));
    }
    KeyValueStore store = open.get();
    var written =
        InstanceReports.openBucket(store, opener.name())
            .thenCompose(
                reports -> reports.putAsync(instance, Bytes.utf8(text), WriteOptions.DEFAULT));
    return refusesStaged ? written.thenCompose(revision -> withdrawIfRejected(store)) : written;
  }

  /**
   * Withdraws the staged change if too many instances reject it. Each instance counts after
   * publishing its own rejection, so the last one sees them all.
   */
  private CompletionStage<Void> withdrawIfRejected(KeyValueStore store) {
    return Fleet.ofAsync(store, opener.name())
        .thenCombine(
            store.bucketAsync(opener.name()),
            (fleet, bucket) -> StagedChanges.withdrawIfRejected(bucket, fleet))
        .thenCompose(judged -> judged)
        .thenAccept(withdrawn ->
            withdrawn.ifPresent(change ->
                log.warn(
                    "Withdrew the staged change of bucket '{}': {}",
                    opener.name(),
                    change.withdrawn())));
  }

  private WriteResult result(
      String text, long nanos, @Nullable Throwable failure, WriteResult before) {
    if (failure == null) {
      return new WriteResult(text, nanos + KEEP_ALIVE.toNanos(), true);
    }
    if (before.succeeded) {
      log.info(
          "Instance '{}' cannot report its status for bucket '{}'; retrying in {}: {}",
          instance,
          opener.name(),
          DurationText.display(RETRY_DELAY),
          FailureMessages.text(failure));
    }
    return new WriteResult(text, nanos + RETRY_DELAY.toNanos(), false);
  }

  /**
   * Deletes the report and then runs {@code after}, both in the background. A report written
   * concurrently is left to expire.
   *
   * @param timeout how long to wait for the deletion, since the caller may close the store next
   */
  public void stop(Runnable after, Duration timeout) {
    poller.close();
    try {
      Closing.await(
          () ->
              last.thenCompose(result ->
                      result.isStored() ? delete() : CompletableFuture.completedFuture(0L))
                  .whenComplete((revision, failure) -> new Mailbox(scheduler).execute(after)),
          timeout);
    } catch (TimeoutException | ExecutionException e) {
      log.debug("Could not delete the report of instance '{}'; it will expire", instance, e);
    }
  }

  private CompletionStage<Long> delete() {
    return opener
        .store()
        .map(store ->
            InstanceReports.openBucket(store, opener.name())
                .thenCompose(reports -> reports.deleteAsync(instance)))
        .orElseGet(() -> CompletableFuture.completedFuture(0L));
  }
}
