package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.Retry;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.JobState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the store which jobs this process defines, whether or not it runs them: it registers a new
 * job, so that its ticks count at once, and reports a schedule that differs from the stored one. It
 * sends one request at a time. Confined to the mailbox.
 */
final class JobRegistrar {
  /** How often the stored schedules are compared with the definitions. */
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  private static final Duration REPORT_TTL = INTERVAL.multipliedBy(3);

  private final Supplier<CompletionStage<Bucket>> open;
  private final Map<String, JobRunner> runners;
  private final LocksOptions options;
  private final Mailbox mailbox;
  private final Retry failures;
  private final Set<String> pending = new LinkedHashSet<>();
  private @Nullable Bucket bucket;
  private long requests;
  private long comparisonNanos;

  /** When the active request counts as lost, or the pause after a failure ends. */
  private long resumeNanos;

  JobRegistrar(
      Supplier<CompletionStage<Bucket>> open,
      Map<String, JobRunner> runners,
      LocksOptions options,
      Mailbox mailbox) {
    this.open = open;
    this.runners = runners;
    this.options = options;
    this.mailbox = mailbox;
    this.failures = JobRunner.retry("register the jobs", options);
    this.resumeNanos = nanos();
    this.comparisonNanos = nanos() + INTERVAL.toNanos();
  }

  /** Notes that a job was added or removed. */
  void changed(String job) {
    pending.add(job);
    advance();
  }

  /** Sends the next request, if one is due. */
  void advance() {
    if (nanos() - resumeNanos < 0) {
      return;
    }
    Bucket opened = bucket;
    if (opened == null) {
      await(open.get(), found -> bucket = found);
    } else if (!pending.isEmpty()) {
      String job = pending.iterator().next();
      await(
          opened.entriesAsync(JobState.filter(job)),
          found -> update(opened, job, new JobState(job, found.items())));
    } else if (nanos() - comparisonNanos >= 0 && !runners.isEmpty()) {
      await(opened.entriesAsync(JobState.SCHEDULES), found -> compare(found.items()));
    }
  }

  private void compare(List<Entry> schedules) {
    failures.succeeded();
    comparisonNanos = nanos() + INTERVAL.toNanos();
    var stored = new HashMap<String, List<Entry>>();
    schedules.forEach(entry -> stored.put(JobState.jobOf(entry.key()), List.of(entry)));
    runners.forEach((job, runner) -> {
      JobSpec spec = runner.definition();
      var state = new JobState(job, stored.getOrDefault(job, List.of()));
      runner.observe(state);
      if (spec != null && !state.hasSchedule(spec.ticks())) {
        pending.add(job);
      }
    });
  }

  private void update(Bucket opened, String job, JobState state) {
    pending.remove(job);
    Transaction change = plan(job, state);
    if (change != null) {
      // If it fails or is refused, the next comparison finds a job that is still defined.
      await(opened.commitAsync(change), result -> {});
    }
  }

  private @Nullable Transaction plan(String job, JobState state) {
    JobRunner runner = runners.get(job);
    JobSpec spec = runner == null ? null : runner.definition();
    if (runner == null || spec == null) {
      // No owner would mark a job that was removed before it had one.
      return state.isUnused() && !state.isRemoved() ? state.remove() : null;
    }
    runner.observe(state);
    Instant now = options.scheduler().clock().wallTime();
    if (!state.isKnown() || (state.isRemoved() && runner.added() != null)) {
      return state.adopt(spec, runner.added(), now);
    }
    return state.hasSchedule(spec.ticks()) || state.isJustRemoved(now) || runner.isOwner()
        ? null
        : state.disagree(spec.ticks(), options.owner(), REPORT_TTL);
  }

  private <T> void await(CompletionStage<T> request, Consumer<T> onValue) {
    long number = ++requests;
    resumeNanos = nanos() + Supervisor.REPLY_TIMEOUT.toNanos();
    var _ =
        request.whenComplete((value, error) ->
            mailbox.execute(() -> {
              if (number != requests) {
                return;
              }
              if (error != null) {
                bucket = null;
                resumeNanos = nanos() + failures.failed(error).toNanos();
                return;
              }
              resumeNanos = nanos();
              onValue.accept(value);
              advance();
            }));
  }

  /** Ignores the active request and sends no more. */
  void stop() {
    requests++;
    resumeNanos = nanos() + Long.MAX_VALUE / 2;
  }

  private long nanos() {
    return options.scheduler().clock().nanos();
  }
}
