package io.holdfast.schedule.internal.model;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.MarkerTimes;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one job at one revision, and compare-and-set transactions based on it.
 * Immutable.
 *
 * <p>{@link RunHistory} has the keys of the runs. {@code job.<name>.retries} is the {@link
 * RetryQueue}. {@code job.<name>.trigger} exists while a manual run is pending. {@code
 * job.<name>.ticks} holds the time from which ticks count, or {@code paused}. {@code
 * job.<name>.schedule} describes the schedule, to detect a change. That of a removed job starts
 * with {@code removed:}. {@code job.<name>.other-schedule} exists while a process defines another
 * schedule, and has that schedule and the label of the process on two lines.
 */
public final class JobState {
  /** Matches the keys of all jobs. */
  public static final String ALL = "job.*.>";

  /** Matches the schedules of all jobs. */
  public static final String SCHEDULES = "job.*.schedule";

  /** The key of the leadership, which the owner of a spread job reads with {@link #filter}. */
  public static final String LEADER_KEY = LockKeys.of(JobReport.ELECTION).lock();

  /** The value with which a process that spreads its jobs campaigns. */
  public static final Bytes SPREADS = Bytes.utf8("spreads-jobs");

  private static final Bytes PAUSED = Bytes.utf8("paused");
  private static final String REMOVED = "removed: ";

  /** Covers a job that is replaced, or that moves to a process which still defines it. */
  private static final Duration BRIEF_REMOVAL = Duration.ofSeconds(30);

  /** A definition of the job that differs from the stored one. */
  record OtherSchedule(String schedule, String owner) {}

  private final String job;
  private final List<Entry> entries;
  private final RunHistory history;
  private final RetryQueue retries;

  /** Creates the state from the live entries that match {@link #filter}. */
  public JobState(String job, List<Entry> entries) {
    this.job = job;
    this.entries = entries;
    this.history = new RunHistory(job, entries);
    this.retries = RetryQueue.read(entry(retriesKey()).map(Entry::value).orElse(Bytes.EMPTY));
  }

  String name() {
    return job;
  }

  List<Entry> entries() {
    return entries;
  }

  RunHistory history() {
    return history;
  }

  RetryQueue retries() {
    return retries;
  }

  /** Returns a filter that matches all keys of a job. */
  public static String filter(String job) {
    return "job." + job + ".>";
  }

  /** Groups the live entries that match {@link #ALL} into registered jobs, sorted by name. */
  public static List<JobState> groupByJob(List<Entry> entries) {
    var byJob = new TreeMap<String, List<Entry>>();
    entries.forEach(
        entry -> byJob.computeIfAbsent(jobOf(entry.key()), job -> new ArrayList<>()).add(entry));
    return byJob.entrySet().stream()
        .map(job -> new JobState(job.getKey(), job.getValue()))
        .filter(JobState::isKnown)
        .toList();
  }

  public JobStatus status() {
    return new JobStatus(job, isPaused(), history.runs(), retries.attempts());
  }

  /**
   * Returns the name of the mutex that a process holds while it drains a run of the job, or owns
   * the job.
   */
  public static String drainLock(String job) {
    return "draining/" + job;
  }

  /** Returns the key of {@link #drainLock}, which a leader reads together with {@link #filter}. */
  public static String drainKey(String job) {
    return LockKeys.of(drainLock(job)).lock();
  }

  /**
   * Returns whether another process has the right to the job: one that holds its drain lock, or a
   * leader that does not spread jobs. Only the key that was read counts.
   *
   * @param recorded whether the run is already recorded, which a leader that respects drain locks
   *     waits for
   */
  public boolean hasRival(boolean recorded) {
    return entry(drainKey(job)).isPresent()
        || entry(LEADER_KEY)
            .map(Entry::value)
            .filter(leader -> !leader.equals(SPREADS) && (leader.isEmpty() || !recorded))
            .isPresent();
  }

  /** Returns options to watch the trigger, pause and retry keys of all jobs. */
  public static WatchOptions controlWatch() {
    return WatchOptions.matching("job.*.trigger", "job.*.ticks", "job.*.retries")
        .withoutMarkers()
        .withoutValues();
  }

  /** Returns whether a key starts with a valid job name, as the keys of jobs do. */
  static boolean isJobKey(String key) {
    String[] tokens = key.split("\\.", 3);
    return tokens.length == 3 && tokens[0].equals("job") && JobSpec.isName(tokens[1]);
  }

  /** Extracts the job name from a key. */
  public static String jobOf(String key) {
    return key.split("\\.", 3)[1];
  }

  /** Returns the newest run, or null if there is none. */
  public @Nullable Run newest() {
    return history.newest();
  }

  /** Returns the newest run of the latest tick, or null if there is none. */
  public @Nullable Run ofLatestTick() {
    return history.ofLatestTick();
  }

  /** Returns whether {@code run} is the newest run and has no recorded end. */
  public boolean awaitsEndOf(Run run) {
    Run newest = newest();
    return newest != null
        && newest.outcome() == Run.Outcome.BEGUN
        && newest.number() == run.number()
        && newest.token().equals(run.token());
  }

  /** Returns whether a process has registered the job. */
  public boolean isKnown() {
    return entry(ticksKey()).isPresent();
  }

  public boolean isPaused() {
    return entry(ticksKey()).filter(ticks -> ticks.value().equals(PAUSED)).isPresent();
  }

  /** Returns the time from which ticks count, or null if the job is paused or unregistered. */
  public @Nullable Instant since() {
    try {
      return entry(ticksKey()).map(ticks -> Instant.parse(ticks.value().utf8())).orElse(null);
    } catch (DateTimeException foreign) {
      return null;
    }
  }

  public boolean isTriggered() {
    return entry(triggerKey()).isPresent();
  }

  /** Returns a transaction that enables the ticks after {@code since}. */
  public Transaction enableTicks(Instant since) {
    return put(ticksKey(), Bytes.utf8(since.toString()));
  }

  /** Returns a transaction that pauses the job. */
  public Transaction pause() {
    return put(ticksKey(), PAUSED);
  }

  /** Returns a transaction that requests a manual run. */
  public Transaction trigger() {
    return put(triggerKey(), Bytes.EMPTY);
  }

  /** Returns the stored {@link Ticks#description}, or an empty string if there is none. */
  String schedule() {
    return entry(scheduleKey()).map(stored -> stored.value().utf8()).orElse("");
  }

  /** Returns whether a process has removed the job, and none has stored its schedule since. */
  public boolean isRemoved() {
    return schedule().startsWith(REMOVED);
  }

  /** Returns a transaction that marks the job as removed, until a process stores a schedule. */
  public Transaction remove() {
    // Rewriting the start time wakes an owner that still defines the job.
    return Transaction.when(unchanged(scheduleKey()))
        .and(unchanged(ticksKey()))
        .then(Operation.Put.of(scheduleKey(), Bytes.utf8(REMOVED + schedule())))
        .then(Operation.Put.of(ticksKey(), entry(ticksKey()).orElseThrow().value()))
        .build();
  }

  public boolean hasSchedule(Ticks ticks) {
    return schedule().equals(ticks.description());
  }

  /** Returns whether no run has been recorded since the ticks began to count. */
  public boolean isUnused() {
    Instant since = since();
    return since != null && since.equals(settled(since));
  }

  /** Returns the time up to which every tick has been recorded or does not count. */
  Instant settled(Instant since) {
    Run latest = ofLatestTick();
    return latest == null ? since : later(latest.scheduled(), since);
  }

  static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  /**
   * Returns a transaction that stores a job's schedule. A job from a version that stored no
   * schedule keeps its start time.
   *
   * @param added when this process defined the job, or null if the store has had that definition
   *     since
   */
  public Transaction adopt(JobSpec spec, @Nullable Instant added, Instant now) {
    var change =
        Transaction.when(unchanged(scheduleKey()))
            .and(unchanged(ticksKey()))
            .then(Operation.Put.of(scheduleKey(), Bytes.utf8(spec.ticks().description())));
    if (!isKnown() || (!schedule().isEmpty() && !isPaused())) {
      Instant start = start(spec, added == null ? now : added, added == null, now);
      change.then(Operation.Put.of(ticksKey(), Bytes.utf8(start.toString())));
    }
    return change.build();
  }

  /** Ticks count from when the job was added, or from an earlier tick that both schedules have. */
  private Instant start(JobSpec spec, Instant added, boolean continuous, Instant now) {
    Instant since = since();
    Entry stored = entry(scheduleKey()).orElse(null);
    if (since == null || stored == null) {
      return added;
    }
    if (isRemoved() && !continuous && added.isAfter(stored.created().plus(BRIEF_REMOVAL))) {
      return added;
    }
    // While the old schedule was in force, a tick that only the new one has was not missed.
    boolean tooOld = Duration.between(added, now).compareTo(spec.startingDeadline()) > 0;
    Instant start = later(since, tooOld ? now.minus(spec.startingDeadline()) : added);
    Ticks old = Ticks.parse(job, schedule().substring(isRemoved() ? REMOVED.length() : 0));
    Instant shared = old == null ? null : spec.ticks().firstShared(old, settled(since), start);
    return shared == null ? start : shared.minusMillis(1);
  }

  /**
   * Returns whether the job was removed so recently that other processes may be about to remove it
   * too.
   */
  public boolean isJustRemoved(Instant now) {
    return isRemoved()
        && entry(scheduleKey()).orElseThrow().created().plus(BRIEF_REMOVAL).isAfter(now);
  }

  /**
   * Returns a transaction that reports, for {@code time}, that a process defines another schedule.
   */
  public Transaction disagree(Ticks ticks, String owner, Duration time) {
    var note = Bytes.utf8(ticks.description() + "\n" + owner);
    return Transaction.when(unchanged(scheduleKey()))
        .then(
            new Operation.Put(
                otherScheduleKey(), note, Headers.NONE, Ttl.of(time), null, Rollup.NONE))
        .build();
  }

  /** Ignores a report that the stored schedule has overtaken. */
  Optional<OtherSchedule> otherSchedule() {
    long stored = entry(scheduleKey()).map(Entry::revision).orElse(0L);
    return entry(otherScheduleKey())
        .filter(note -> note.revision() > stored)
        .map(note -> note.value().utf8().split("\n", 2))
        .filter(lines -> lines.length == 2)
        .map(lines -> new OtherSchedule(lines[0], lines[1]));
  }

  /** Returns a transaction that deletes all keys of the job. */
  public Transaction forget() {
    var change = Transaction.when(unchanged(ticksKey()));
    entries.forEach(entry -> change.then(purge(entry.key())));
    return change.build();
  }

  private Transaction put(String key, Bytes value) {
    return Transaction.when(unchanged(key)).then(Operation.Put.of(key, value)).build();
  }

  /** Returns a transaction that stores {@code run}, overwriting its ring buffer slot. */
  public Transaction record(Run run, int kept) {
    return recording(run, kept).build();
  }

  /** Returns a transaction that stores a further attempt, which is then no longer pending. */
  Transaction recordRerun(Run run, int kept) {
    return storing(recording(run, kept), retries.without(run.scheduled())).build();
  }

  /** Returns the attempt that is to follow a run that has ended, or null. */
  public @Nullable PendingAttempt attemptAfter(Run run, JobSpec spec) {
    Instant ended = run.ended();
    RetryPolicy policy = spec.retries();
    if (run.outcome() != Run.Outcome.FAILED || ended == null) {
      return null;
    }
    return retries
        .of(run.scheduled())
        .map(asked ->
            new PendingAttempt(run.scheduled(), run.attempt() + 1, asked.due(), asked.requested()))
        .orElse(
            policy == null || !retries.hasRoomFor(run.scheduled())
                ? null
                : policy.after(run, ended));
  }

  /** Returns a transaction that stores the end of a run and, atomically, its next attempt. */
  public Transaction recordEnd(Run run, JobSpec spec) {
    PendingAttempt next = attemptAfter(run, spec);
    RetryQueue queue = next == null ? retries.without(run.scheduled()) : retries.with(next);
    return storing(recording(run, spec.kept()), queue).build();
  }

  /** Returns a transaction that replaces the pending attempts. */
  Transaction store(RetryQueue queue) {
    return storing(Transaction.when(unchanged(ticksKey())), queue).build();
  }

  private Transaction.Builder storing(Transaction.Builder change, RetryQueue queue) {
    String key = retriesKey();
    change.and(unchanged(key));
    if (queue.equals(retries)) {
      return change;
    }
    return change.then(
        queue.attempts().isEmpty() ? purge(key) : Operation.Put.of(key, queue.write()));
  }

  /** Returns a transaction that stores {@code run} and consumes the trigger. */
  Transaction consumeTrigger(Run run, int kept) {
    String trigger = triggerKey();
    return recording(run, kept).and(unchanged(trigger)).then(purge(trigger)).build();
  }

  /** The marker expires, because the name of a job may never be used again. */
  private static Operation.Purge purge(String key) {
    return new Operation.Purge(key, Headers.NONE, MarkerTimes.SETTLING);
  }

  private Transaction.Builder recording(Run run, int kept) {
    String key = history.keyOf(run, kept);
    // A job that has been forgotten meanwhile gets no record.
    var change =
        Transaction.when(unchanged(key))
            .and(unchanged(ticksKey()))
            .then(Operation.Put.of(key, RunRecords.write(run)));
    history.displacedBy(run, kept).forEach(old -> change.then(purge(old)));
    return change;
  }

  private Condition unchanged(String key) {
    return entry(key)
        .<Condition>map(entry -> new Condition.KeyAt(key, entry.revision()))
        .orElseGet(() -> new Condition.KeyAbsent(key));
  }

  private Optional<Entry> entry(String key) {
    return entries.stream().filter(entry -> entry.key().equals(key)).findFirst();
  }

  private String triggerKey() {
    return "job." + job + ".trigger";
  }

  private String ticksKey() {
    return "job." + job + ".ticks";
  }

  private String retriesKey() {
    return "job." + job + ".retries";
  }

  private String otherScheduleKey() {
    return "job." + job + ".other-schedule";
  }

  private String scheduleKey() {
    return "job." + job + ".schedule";
  }
}
