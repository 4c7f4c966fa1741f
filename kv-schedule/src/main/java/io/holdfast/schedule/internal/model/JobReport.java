package io.holdfast.schedule.internal.model;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a job, derived from its bucket alone, for operators. Immutable.
 *
 * @param schedule the schedule, or empty if the job's process stores none
 * @param nextTick the first tick that has no run yet, or null if paused or unknown
 * @param hasProcess whether the bucket has a leader or a candidate
 * @param leader the label of the process that owns the job or leads the bucket, or empty if there
 *     is none
 * @param running whether the newest run is active in a live process
 * @param otherSchedule a schedule that differs from the stored one, and a process that defines it,
 *     or empty
 */
public record JobReport(
    String bucket,
    JobStatus status,
    State state,
    String schedule,
    @Nullable Instant nextTick,
    boolean hasProcess,
    String leader,
    boolean running,
    String otherSchedule) {
  /** The name of the election in a jobs bucket. */
  public static final String ELECTION = "jobs";

  /** Matches the keys that describe jobs, narrowly, because any bucket may be searched. */
  public static final List<String> JOB_FILTERS =
      List.of(
          "job.*.ticks",
          JobState.SCHEDULES,
          "job.*.other-schedule",
          "job.*.run.*",
          "job.*.rerun.*",
          "job.*.retries");

  /** Also matches the leader, the candidates and the drain locks. */
  public static final List<String> FILTERS =
      Stream.concat(JOB_FILTERS.stream(), Stream.of("lock.*", LockKeys.of(ELECTION).tickets()))
          .toList();

  /** Allows for a failover and for clock skew. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  private static final String REMOVED = "removed";

  /** The first of these conditions that applies. */
  public enum State {
    PAUSED,
    /** There is no leader and no candidate. */
    NO_PROCESS,
    /** A tick is long past, usually because the leader does not define the job. */
    OVERDUE,
    /** A run has not stopped at its time limit. */
    OVER_LIMIT,
    OVERRUNNING,
    /** The last run that ended has failed, or a failed tick waits for another attempt. */
    FAILING,
    MISSED,
    /** The newest run has no end, and its process no longer leads. */
    INTERRUPTED,
    OK;

    /** Returns the name in JSON, such as {@code no-process}. */
    public String id() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Narrows {@link #FILTERS} to the keys that the report of one job needs. */
  public static List<String> filters(String job) {
    return Stream.concat(
            JOB_FILTERS.stream().map(filter -> filter.replace("job.*.", "job." + job + ".")),
            Stream.of(JobState.LEADER_KEY, JobState.drainKey(job), LockKeys.of(ELECTION).tickets()))
        .toList();
  }

  /** Reports the jobs among live entries that include those of {@link #FILTERS}, by name. */
  public static List<JobReport> of(String bucket, List<Entry> entries, Instant now) {
    var election = LockKeys.of(ELECTION);
    var holders = new HashMap<String, Entry>();
    entries.stream()
        .filter(entry -> LockKeys.isLock(entry.key()) && !LockRecord.isForeign(entry))
        .forEach(entry -> holders.put(entry.key(), entry));
    boolean hasProcess =
        holders.containsKey(election.lock())
            || entries.stream().anyMatch(entry -> entry.key().startsWith(election.queue()));
    return JobState.groupByJob(
            entries.stream().filter(entry -> JobState.isJobKey(entry.key())).toList())
        .stream()
        .map(job -> of(bucket, job, holders, hasProcess, now))
        .toList();
  }

  /** Returns whether the newest run is active, for a job that was read with {@link #filters}. */
  static boolean isRunning(JobState job) {
    return of("", job.entries(), Instant.EPOCH).stream().anyMatch(JobReport::running);
  }

  private static JobReport of(
      String bucket, JobState job, Map<String, Entry> holders, boolean hasProcess, Instant now) {
    JobStatus status = job.status();
    // The lock of a spread job has its owner's ID as the value, and a drain lock has none.
    Entry lock = holders.get(JobState.drainKey(status.job()));
    boolean drained = lock != null && lock.value().isEmpty();
    Entry leadership = lock == null || drained ? holders.get(JobState.LEADER_KEY) : lock;
    LockStatus.Holder leader = leadership == null ? null : LockRecord.holder(leadership);
    Run newest = job.newest();
    boolean unfinished = newest != null && newest.outcome() == Run.Outcome.BEGUN;
    boolean running =
        unfinished
            && (drained
                || (leader != null && newest != null && newest.token().equals(leader.token())));
    String schedule = job.isRemoved() ? REMOVED : job.schedule();
    Ticks ticks = Ticks.parse(status.job(), schedule);
    Instant next = nextTick(job, ticks);
    Instant late = now.minus(GRACE);

    State state;
    if (status.paused()) {
      state = State.PAUSED;
    } else if (job.isRemoved()) {
      state = State.OK;
    } else if (!hasProcess && !running) {
      state = State.NO_PROCESS;
    } else if (!running
        && next != null
        && next.isBefore(late)
        && (leader == null || leader.since().isBefore(late))) {
      state = State.OVERDUE;
    } else if (running && newest != null && newest.isOverrunning()) {
      state = RunRecords.isOverLimit(newest) ? State.OVER_LIMIT : State.OVERRUNNING;
    } else {
      state = afterRuns(status, running);
    }
    return new JobReport(
        bucket,
        status,
        state,
        display(status.job(), schedule),
        next,
        hasProcess,
        leadership == null ? "" : LockRecord.label(leadership),
        running,
        job.otherSchedule()
            .map(other -> display(status.job(), other.schedule()) + " (" + other.owner() + ")")
            .orElse(""));
  }

  /** A success at an earlier tick does not hide the result of the latest one. */
  private static State afterRuns(JobStatus status, boolean running) {
    if (status.pending().stream().anyMatch(next -> !next.requested())) {
      return State.FAILING;
    }
    List<Run> ended = status.runs().stream().skip(running ? 1 : 0).toList();
    Instant latest = ended.stream().map(Run::scheduled).reduce(Instant.MIN, JobState::later);
    return Stream.concat(
            ended.stream().limit(1),
            ended.stream().filter(run -> run.scheduled().equals(latest)).limit(1))
        .map(run -> after(run, running))
        .filter(state -> state != State.OK)
        .findFirst()
        .orElse(State.OK);
  }

  /** An active run makes up for a lost one, but only a success ends a series of failures. */
  private static State after(Run last, boolean running) {
    return switch (last.outcome()) {
      case SUCCEEDED -> State.OK;
      case FAILED -> State.FAILING;
      case MISSED -> running ? State.OK : State.MISSED;
      case BEGUN -> running ? State.OK : State.INTERRUPTED;
    };
  }

  private static @Nullable Instant nextTick(JobState job, @Nullable Ticks ticks) {
    Instant since = job.since();
    if (ticks == null || since == null) {
      return null;
    }
    try {
      return ticks.after(job.settled(since));
    } catch (DateTimeException | ArithmeticException outOfRange) {
      return null;
    }
  }

  private static String display(String job, String schedule) {
    if (Ticks.parse(job, schedule) == null) {
      return schedule;
    }
    return schedule.startsWith(Ticks.EVERY)
        ? Ticks.EVERY + DurationText.of(Duration.parse(schedule.substring(Ticks.EVERY.length())))
        : schedule.replaceFirst(" in Z$", " in UTC");
  }

  /** Returns the job's name. */
  public String name() {
    return status.job();
  }

  /** Returns whether the store shows that no process is going to run the job. */
  public boolean isRetired() {
    return !running
        && otherSchedule.isEmpty()
        && (!hasProcess || schedule.equals(REMOVED) || state == State.OVERDUE);
  }

  /** Returns the newest run that failed, or null if no stored run did. */
  public @Nullable Run lastFailure() {
    return status.runs().stream()
        .filter(run -> run.outcome() == Run.Outcome.FAILED)
        .findFirst()
        .orElse(null);
  }

  /** Describes what is wrong, or returns an empty string. */
  public String warning() {
    return switch (state) {
      case OK, PAUSED -> "";
      case NO_PROCESS -> "no process is running this job";
      case OVERDUE -> "overdue since " + nextTick;
      case OVER_LIMIT -> "its run has exceeded its time limit and not stopped";
      case OVERRUNNING -> "its run was still active when the next tick was due";
      case FAILING ->
          status.pending().isEmpty() ? "its last run failed" : awaited(status.pending().getFirst());
      case MISSED -> "its last tick was missed";
      case INTERRUPTED -> "its last run was interrupted";
    };
  }

  private static String awaited(PendingAttempt next) {
    return "its tick of %s waits for attempt %s".formatted(next.scheduled(), next.attempt());
  }
}
