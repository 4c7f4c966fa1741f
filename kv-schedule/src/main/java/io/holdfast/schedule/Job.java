package io.holdfast.schedule;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.schedule.internal.model.CronTicks;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.RetryPolicy;
import io.holdfast.schedule.internal.model.RunningWork;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.schedule.internal.runner.ThreadWork;
import java.time.Duration;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * A task and its schedule. Immutable; create one with {@link #cron} or {@link #every}.
 *
 * <p>Give every process the same jobs, since any of them may become the leader.
 *
 * <p>By default each tick (scheduled time) runs <em>at most once</em>. The leader records a run
 * before starting it, so the tick is lost if the leader crashes before or during the run. With
 * {@link #rerunning} or {@link #retrying}, a recorded tick runs <em>at least once</em>.
 */
public final class Job {
  private static final int MAX_KEPT = 100;
  private static final int MAX_ATTEMPTS = 1_000;
  private static final int DEFAULT_ATTEMPTS = 10;
  private static final Duration DEFAULT_BACKOFF = Duration.ofSeconds(1);
  private static final Duration DEFAULT_MAX_BACKOFF = Duration.ofHours(1);

  private final JobSpec spec;

  private Job(JobSpec spec) {
    this.spec = spec;
  }

  /** Creates a job with default settings, whose work need not occupy a thread. */
  static Job of(String name, Ticks ticks, RunningWork.Starter starter) {
    return new Job(new JobSpec(name, ticks, starter, null, Duration.ofMinutes(1), 20, null));
  }

  /**
   * Creates a job with a cron schedule.
   *
   * <p>When daylight saving time changes, a job with fixed hours runs once: right after the change
   * if its time is skipped, and at the first occurrence if its time repeats. A job with {@code *}
   * as its hour follows the wall clock.
   *
   * @param name 1 to 100 letters, digits, {@code -} or {@code _}
   * @param expression five cron fields ({@code minute hour day-of-month month day-of-week}), or
   *     Spring's six fields with seconds first, or a macro such as {@code @daily}
   * @param zone the time zone of the expression
   * @param work the task to run
   * @return the job
   * @throws InvalidArgumentException if the name or expression is invalid, or the expression never
   *     matches
   */
  public static Job cron(String name, String expression, ZoneId zone, Work work) {
    String checked = JobSpec.checkName(name);
    return of(checked, CronTicks.of(checked, expression, zone), starter(checked, work));
  }

  /**
   * Creates a job that is due at every multiple of a period since 1970-01-01T00:00Z. A ten-minute
   * period is due at :00, :10, :20 and so on.
   *
   * @param name 1 to 100 letters, digits, {@code -} or {@code _}
   * @param period at least one second, in whole milliseconds
   * @param work the task to run
   * @return the job
   * @throws InvalidArgumentException if the name or period is invalid
   */
  public static Job every(String name, Duration period, Work work) {
    String checked = JobSpec.checkName(name);
    return of(checked, Ticks.every(checked, period), starter(checked, work));
  }

  private static RunningWork.Starter starter(String name, Work work) {
    return (scheduler, run, authority) ->
        ThreadWork.start(name, each -> authority.perform(work, each), scheduler, run);
  }

  /**
   * Enables at-least-once execution. If a run has no recorded end because its process crashed, lost
   * leadership or closed, the next leader repeats it before any later tick. A run that returns
   * after being interrupted is also repeated, since it may be incomplete. The work must be
   * idempotent.
   *
   * <p>A run that fails is {@linkplain #retrying retried}: by default, a tick has 10 attempts, with
   * a backoff from 1 second, so the last begins after about 8.5 minutes.
   *
   * @return a copy with this setting
   */
  public Job rerunning() {
    return spec.reruns() ? this : retrying(DEFAULT_ATTEMPTS, DEFAULT_BACKOFF);
  }

  /**
   * Retries like {@link #retrying(int, Duration, Duration)}, with a backoff that doubles up to an
   * hour. A longer one stays as it is.
   *
   * @param attempts the number of attempts at a tick, including the first, from 1 to 1,000
   * @param backoff the wait after the first failure, from 1 millisecond to 365 days
   * @return a copy with this setting
   * @throws InvalidArgumentException if an argument is out of range
   */
  public Job retrying(int attempts, Duration backoff) {
    return retrying(attempts, backoff, Durations.max(backoff, DEFAULT_MAX_BACKOFF));
  }

  /**
   * Repeats a run that throws or exceeds its time limit, and implies {@link #rerunning}. Every
   * attempt has the same {@link Run#scheduled}, and a pending one survives a crash or a change of
   * owner. An interrupted run counts as an attempt, but is repeated even if it was the last.
   *
   * <p>A tick that comes due during a backoff runs on time, and the failed tick keeps its attempts.
   * An attempt can therefore follow a later tick. At most 100 ticks of a job wait for an attempt,
   * and a further one that fails is not retried.
   *
   * <p>A tick or trigger that is due starts before an attempt that is due. Pending attempts are
   * dropped if the job is redefined with fewer.
   *
   * @param attempts the number of attempts at a tick, including the first, from 1 to 1,000
   * @param backoff the wait after the first failure, which doubles after each further one; at least
   *     1 millisecond
   * @param maxBackoff the longest wait, from {@code backoff} to 365 days
   * @return a copy with this setting
   * @throws InvalidArgumentException if an argument is out of range
   */
  public Job retrying(int attempts, Duration backoff, Duration maxBackoff) {
    if (attempts < 1 || attempts > MAX_ATTEMPTS) {
      throw new InvalidArgumentException(
          "job '" + name() + "': attempts must be 1 to " + MAX_ATTEMPTS + ", got " + attempts);
    }
    checkDuration("the backoff", backoff, Duration.ofMillis(1));
    checkDuration("the maximum backoff", maxBackoff, backoff);
    var retries = new RetryPolicy(attempts, backoff, maxBackoff);
    return with(retries, spec.startingDeadline(), spec.kept(), spec.timeLimit());
  }

  private void checkDuration(String what, Duration value, Duration min) {
    if (value.compareTo(min) < 0 || value.compareTo(Duration.ofDays(365)) > 0) {
      throw new InvalidArgumentException(
          "job '%s': %s must be %s to 365 days, got %s"
              .formatted(name(), what, DurationText.display(min), DurationText.of(value)));
    }
  }

  /**
   * Sets how late a tick may start. After a leaderless period or a long run, only the latest due
   * tick is run. If it is older than this deadline, it is recorded as missed instead; one second
   * effectively skips all late ticks. The default is one minute.
   *
   * @param latest the deadline, from 1 second to 365 days
   * @return a copy with this setting
   * @throws InvalidArgumentException if the deadline is out of range
   */
  public Job startingDeadline(Duration latest) {
    checkDuration("the starting deadline", latest, Duration.ofSeconds(1));
    return with(spec.retries(), latest, spec.kept(), spec.timeLimit());
  }

  /**
   * Limits how long a run may take. A run that exceeds the limit is interrupted and, once it has
   * stopped, recorded as failed. Each attempt has the whole limit. By default there is no limit.
   *
   * @param limit the limit, from 1 millisecond to 365 days
   * @return a copy with this setting
   * @throws InvalidArgumentException if the limit is out of range
   */
  public Job timeLimit(Duration limit) {
    checkDuration("the time limit", limit, Duration.ofMillis(1));
    return with(spec.retries(), spec.startingDeadline(), spec.kept(), limit);
  }

  /**
   * Sets how many past runs are stored for {@link Jobs#status}. The default is 20.
   *
   * @param runs the number of runs, 1 to 100
   * @return a copy with this setting
   * @throws InvalidArgumentException if the number is out of range
   */
  public Job keeping(int runs) {
    if (runs < 1 || runs > MAX_KEPT) {
      throw new InvalidArgumentException(
          "job '" + name() + "': runs to keep must be 1 to " + MAX_KEPT + ", got " + runs);
    }
    return with(spec.retries(), spec.startingDeadline(), runs, spec.timeLimit());
  }

  /** {@return the job's name} */
  public String name() {
    return spec.name();
  }

  JobSpec spec() {
    return spec;
  }

  private Job with(
      @Nullable RetryPolicy retries,
      Duration startingDeadline,
      int kept,
      @Nullable Duration timeLimit) {
    return new Job(
        new JobSpec(
            spec.name(), spec.ticks(), spec.starter(), retries, startingDeadline, kept, timeLimit));
  }
}
