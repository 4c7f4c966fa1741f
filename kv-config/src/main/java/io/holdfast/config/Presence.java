package io.holdfast.config;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Repeating;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes an instance's report while the instance is alive. It polls for changes, so that a burst
 * of changes causes one write. Store failures are logged and retried.
 *
 * <p>Thread-safe: polls never overlap, and {@code last} passes each write's result to the next
 * poll.
 */
final class Presence {
  private static final Duration LOOKS = Duration.ofSeconds(2);
  private static final Duration KEEP_ALIVE = InstanceReports.REPORTS_LIVE.dividedBy(3);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(Presence.class);

  private final BucketOpener opener;
  private final String instance;
  private final Supplier<InstanceReport> report;
  private final Scheduler scheduler;
  private final Repeating looks;
  private volatile CompletableFuture<Told> last =
      CompletableFuture.completedFuture(new Told("", 0, true));

  /**
   * The result of writing a report.
   *
   * @param text the report, or empty before the first write
   * @param againNanos when to rewrite an unchanged report, on the monotonic clock
   */
  private record Told(String text, long againNanos, boolean arrived) {
    boolean isThere() {
      return arrived && !text.isEmpty();
    }
  }

  Presence(
      BucketOpener opener, String instance, Supplier<InstanceReport> report, Scheduler scheduler) {
    this.opener = opener;
    this.instance = instance;
    this.report = report;
    this.scheduler = scheduler;
    this.looks = new Repeating("report the configuration", scheduler, LOOKS, this::look);
  }

  void begin() {
    looks.start();
  }

  private void look() {
    if (!last.isDone()) {
      return;
    }
    Told before = last.join();
    InstanceReport saying = report.get();
    String now = InstanceReports.encode(saying);
    long nanos = scheduler.clock().nanos();
    if (!now.equals(before.text) || nanos - before.againNanos >= 0) {
      last =
          write(now, saying.staged() > 0 && !saying.refusals().isEmpty())
              .handle((revision, failure) -> told(now, nanos, failure, before))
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
        InstanceReports.reports(store, opener.name())
            .thenCompose(
                reports -> reports.putAsync(instance, Bytes.utf8(text), WriteOptions.DEFAULT));
    return refusesStaged ? written.thenCompose(revision -> judge(store)) : written;
  }

  /**
   * Withdraws the staged change if too many instances reject it. Each instance counts after
   * publishing its own rejection, so the last one sees them all.
   */
  private CompletionStage<Void> judge(KeyValueStore store) {
    return Fleet.ofAsync(store, opener.name())
        .thenCombine(
            store.bucketAsync(opener.name()),
            (fleet, bucket) -> StagedChanges.withdrawIfRejected(bucket, fleet))
        .thenCompose(judged -> judged)
        .thenAccept(
            withdrawn ->
                withdrawn.ifPresent(
                    change ->
                        log.warn(
                            "Withdrew the staged change of bucket '{}': {}",
                            opener.name(),
                            change.withdrawn())));
  }

  private Told told(String text, long nanos, @Nullable Throwable failure, Told before) {
    if (failure == null) {
      return new Told(text, nanos + KEEP_ALIVE.toNanos(), true);
    }
    if (before.arrived) {
      log.info(
          "Instance '{}' cannot report its status for bucket '{}'; retrying in {}: {}",
          instance,
          opener.name(),
          DurationText.display(AFTER_FAILURE),
          Failures.text(failure));
    }
    return new Told(text, nanos + AFTER_FAILURE.toNanos(), false);
  }

  /**
   * Deletes the report and then runs {@code after}, both in the background. A report written
   * concurrently is left to expire.
   *
   * @param longest how long to wait for the deletion, since the caller may close the store next
   */
  void end(Runnable after, Duration longest) {
    looks.close();
    var gone =
        last.thenCompose(told -> told.isThere() ? delete() : CompletableFuture.completedFuture(0L))
            .whenComplete((revision, failure) -> new Mailbox(scheduler).execute(after));
    try {
      gone.get(longest.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException | ExecutionException e) {
      log.debug("Could not delete the report of instance '{}'; it will expire", instance, e);
    }
  }

  private CompletionStage<Long> delete() {
    return opener
        .store()
        .map(
            store ->
                InstanceReports.reports(store, opener.name())
                    .thenCompose(reports -> reports.deleteAsync(instance)))
        .orElseGet(() -> CompletableFuture.completedFuture(0L));
  }
}
