package io.holdfast.schedule;

import static java.util.Objects.requireNonNull;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.schedule.Run.Cause;
import io.holdfast.schedule.Run.Outcome;
import io.holdfast.schedule.internal.model.JobState;
import io.holdfast.schedule.internal.model.RunRecords;
import io.holdfast.schedule.internal.model.Ticks;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Records the job events of a simulated fleet, and finds broken guarantees. Stored records arrive
 * in the store's order, and starts and completions in real order.
 */
final class Ledger {
  /** The attempts of a job that runs at least once. */
  static final int ATTEMPTS = 3;

  /** What is known of one job. */
  private static final class Page {
    final Set<Instant> startedTicks = new HashSet<>();
    final Set<Long> started = new HashSet<>();
    final Set<Long> done = new HashSet<>();
    final Map<Long, Run> recorded = new HashMap<>();
    final Map<Instant, Run> newestOfTick = new TreeMap<>();
    Instant lastTick = Instant.MIN;
    Instant lastDefined = Instant.MIN;
    Instant lastScheduled = Instant.MIN;

    /** Every tick up to this time is accounted for. Null while the job is new or paused. */
    Instant accounted;

    boolean registered;
    long newest;
    int rerun;
  }

  private final SimulatedWorld world;
  private final Set<String> atLeastOnce;
  private final Ticks ticks;
  private final Map<String, Page> pages = new HashMap<>();
  private final List<String> violations = new ArrayList<>();
  private long seen;

  /**
   * Creates a ledger of {@code world}. The jobs in {@code atLeastOnce} run at least once, and the
   * others at most once.
   */
  Ledger(SimulatedWorld world, Set<String> atLeastOnce, Ticks ticks) {
    this.ticks = ticks;
    this.world = world;
    this.atLeastOnce = atLeastOnce;
    world.server().observe((header, command, outcome, after) -> read(after));
  }

  private Page page(String job) {
    return pages.computeIfAbsent(job, _ -> new Page());
  }

  private void read(StoreView after) {
    var bucket = after.bucket(Jobs.BUCKET);
    if (bucket == null) {
      return;
    }
    for (Entry entry = bucket.next(seen + 1, JobState.ALL);
        entry != null;
        entry = bucket.next(entry.revision() + 1, JobState.ALL)) {
      if (entry.key().matches(".*[.](re)?run[.].*") && !entry.isMarker()) {
        String job = JobState.jobOf(entry.key());
        Run run = requireNonNull(RunRecords.read(entry.value()));
        if (entry.key().contains(".run.") && run.scheduled().isBefore(page(job).lastScheduled)) {
          violate("ORDER", job, run, "sets the last tick back");
        }
        recorded(job, run);
      } else if (entry.key().endsWith(".ticks")) {
        countsFrom(JobState.jobOf(entry.key()), entry.value().utf8());
      }
    }
    seen = bucket.lastRevision();
  }

  /** A process defines a job, at this time of its own clock. */
  void defined(String job, Instant time) {
    page(job).lastDefined = later(page(job).lastDefined, time);
  }

  /** Only a pause excuses ticks. A later start time leaves them to be accounted for. */
  private void countsFrom(String job, String start) {
    var page = page(job);
    if (start.equals("paused")) {
      page.accounted = null;
      return;
    }
    Instant from = later(Instant.parse(start), page.lastScheduled);
    if (!page.registered && from.isAfter(page.lastDefined)) {
      violate("EVERY TICK", job, from, "is later than the job was added");
    }
    page.registered = true;
    if (page.accounted == null || from.isBefore(page.accounted)) {
      page.accounted = from;
    }
  }

  private void checkNoTickIsLost(String job, Page page, Run run) {
    page.lastScheduled = later(page.lastScheduled, run.scheduled());
    if (page.accounted != null && run.cause() != Cause.RERUN) {
      int begun = run.cause() == Cause.TICK && run.outcome() == Outcome.BEGUN ? 1 : 0;
      if (ticks.count(page.accounted, run.scheduled()) != begun + run.skipped()) {
        violate("EVERY TICK", job, run, "does not account for the ticks after " + page.accounted);
      }
      page.accounted = later(page.accounted, run.scheduled());
    }
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }

  private void recorded(String job, Run run) {
    var page = page(job);
    world.trace().add("STORE", () -> job + " " + run);
    if (run.isOverrunning()) {
      if (run.number() != page.newest || page.recorded.get(run.number()).ended() != null) {
        violate("RECORD", job, run, "is noted as overrunning after it has ended");
      }
    } else if (run.outcome() == Outcome.BEGUN || run.outcome() == Outcome.MISSED) {
      checkBegin(job, page, run);
      checkNoTickIsLost(job, page, run);
      page.newest = run.number();
    }
    page.recorded.put(run.number(), run);
    page.newestOfTick.put(run.scheduled(), run);
    if (run.outcome() == Outcome.SUCCEEDED && !page.done.contains(run.number())) {
      violate("RECORD", job, run, "is recorded as done, and was not");
    }
  }

  private void checkBegin(String job, Page page, Run run) {
    var before = page.recorded.get(run.number() - 1);
    if (run.number() != page.newest + 1) {
      violate("ORDER", job, run, "follows run " + page.newest);
    }
    if (before != null && before.token().isAfter(run.token())) {
      violate("FENCE", job, run, "was recorded by a leader that was replaced");
    }
    if (run.cause() == Cause.TICK) {
      if (!run.scheduled().isAfter(page.lastTick)) {
        violate("ORDER", job, run, "comes after the tick of " + page.lastTick);
      }
      page.lastTick = run.scheduled();
    }
    Run previous = page.newestOfTick.get(run.scheduled());
    if (run.isRerun()
        && (previous == null
            || previous.outcome() == Outcome.SUCCEEDED
            || run.attempt() != previous.attempt() + 1)) {
      violate("RETRY", job, run, "does not follow from " + previous);
    }
    boolean cutShort = before != null && before.outcome() == Outcome.BEGUN;
    boolean again =
        before != null && run.cause() == Cause.RERUN && run.scheduled().equals(before.scheduled());
    if (atLeastOnce.contains(job) && cutShort && !again) {
      violate("AT LEAST ONCE", job, run, "begins before " + before + " is done");
    }
    page.rerun += again ? 1 : 0;
  }

  /** Returns a recorded tick, or an unknown time if there is none. */
  Instant anyTick(String job, RandomGenerator random) {
    var known = List.copyOf(page(job).newestOfTick.keySet());
    return known.isEmpty() ? Instant.EPOCH : known.get(random.nextInt(known.size()));
  }

  /** Checks, long after the last failure, that no failed tick has attempts left. */
  void checkRetried(String job) {
    page(job).newestOfTick.values().stream()
        .filter(run -> run.outcome() == Outcome.FAILED && run.attempt() < ATTEMPTS)
        .forEach(run -> violate("RETRY", job, run, "was never retried"));
  }

  /** A process starts the work of a run. */
  void started(String job, Run run) {
    var page = page(job);
    world.trace().add(run.by(), () -> "starts " + job + " " + run.number());
    boolean first = page.started.add(run.number());
    boolean firstOfTick = run.cause() == Cause.TRIGGER || page.startedTicks.add(run.scheduled());
    if (!first || (!firstOfTick && !atLeastOnce.contains(job))) {
      violate("AT MOST ONCE", job, run, "was started before");
    }
  }

  /** Records that a run has completed. */
  void done(String job, Run run) {
    world.trace().add(run.by(), () -> "has done " + job + " " + run.number());
    page(job).done.add(run.number());
  }

  /** Returns the number of completed runs of {@code job}. */
  int done(String job) {
    return page(job).done.size();
  }

  /** How many were run again, since they had been cut short. */
  int rerun() {
    return pages.values().stream().mapToInt(page -> page.rerun).sum();
  }

  /** Records a violation. */
  void violate(String promise, String job, Object what, String why) {
    var violation = promise + " at " + world.time().elapsed() + ": " + job + " " + what + " " + why;
    world.trace().add("CHECKER", () -> violation);
    violations.add(violation);
  }

  List<String> violations() {
    return List.copyOf(violations);
  }
}
