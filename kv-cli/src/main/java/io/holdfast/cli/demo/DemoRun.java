package io.holdfast.cli.demo;

import io.holdfast.cli.support.ProcessWorkspace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Runs the lock demo: starts workers, kills a worker and a server, and collects the results.
 * Confined to one thread; worker events arrive through a queue.
 */
final class DemoRun {
  private final ProcessWorkspace place;
  private final DemoView view;
  private final BlockingQueue<DemoEvent> events = new LinkedBlockingQueue<>();
  private final List<DemoWorker> workers = new ArrayList<>();
  private final DemoStore store;
  private final Progress progress = new Progress();
  private final int total;
  private final long started = System.nanoTime();

  private long granted;
  private long fenced;
  private long lost;
  private long firstGrantNanos;
  private long lastGrantNanos;
  private long brokenNanos;
  private long serverBackNanos;
  private Outage worker = Outage.NOT_YET;
  private Outage outage = Outage.NOT_YET;
  private final List<Duration> outages = new ArrayList<>();

  /** The gap in grants that a crash caused. */
  private record Outage(long sinceNanos, Duration length) {
    static final Outage NOT_YET = new Outage(0, Duration.ZERO);

    boolean open() {
      return sinceNanos != 0 && length.isZero();
    }

    boolean happened() {
      return sinceNanos != 0;
    }
  }

  DemoRun(ProcessWorkspace place, DemoStore store, int workerCount, int rounds, DemoView view) {
    this.store = store;
    this.place = place;
    this.view = view;
    this.total = workerCount * rounds;
    for (int i = 1; i <= workerCount; i++) {
      workers.add(new DemoWorker("worker-" + i, rounds, events));
    }
  }

  /** Runs the demo to completion. */
  DemoResult run() throws IOException, InterruptedException {
    view.line("starting " + workers.size() + " workers, " + victim().rounds() + " rounds each");
    for (DemoWorker one : workers) {
      one.start(place, store.url(), one == victim() ? one.rounds() / 4 : -1);
    }
    while (!workers.stream().allMatch(DemoWorker::complete)) {
      handle(progress.next(events, counted() + " of " + total + " rounds"));
      if (!outage.open() && isCrashDue()) {
        crashStore();
      }
    }
    return result();
  }

  private DemoWorker victim() {
    return workers.get(0);
  }

  private void handle(DemoEvent event) throws IOException {
    if (event instanceof DemoEvent.Ended ended) {
      handle(ended);
    } else if (event instanceof DemoEvent.Reported reported) {
      handle(reported);
    }
    view.progress(counted(), total, granted, workers);
  }

  private void handle(DemoEvent.Ended ended) throws IOException {
    DemoWorker one = ended.worker();
    if (one.complete()) {
      return;
    }
    if (one != victim() || !worker.happened()) {
      throw new DemoFailedException(
          one.name()
              + " exited with status "
              + ended.exitStatus()
              + " after "
              + one.counted()
              + " rounds; see "
              + place.directory().resolve(one.name() + ".log"));
    }
    one.start(place, store.url(), -1);
    view.line(
        one.name() + " was restarted for its last " + (one.rounds() - one.counted()) + " rounds");
  }

  private void handle(DemoEvent.Reported reported) {
    switch (reported.report().kind()) {
      case GRANTED -> granted(reported);
      case COUNTED -> {
        reported.worker().count();
        progress.made();
      }
      case FENCED -> fenced++;
      case LOST -> lost++;
      case HANGING -> {
        reported.worker().kill();
        worker = new Outage(System.nanoTime(), Duration.ZERO);
        view.line(reported.worker().name() + " was killed (SIGKILL) while it held the mutex");
      }
    }
  }

  private void granted(DemoEvent.Reported reported) {
    granted++;
    DemoWorker holder = reported.worker();
    if (holder.hasJustJoined()) {
      String what =
          holder == victim() && worker.happened()
              ? "is back and holds the mutex"
              : "holds the mutex for the first time";
      view.line(holder.name() + " (pid " + holder.pid() + ") " + what);
    }
    if (firstGrantNanos == 0) {
      firstGrantNanos = reported.nanos();
    }
    lastGrantNanos = reported.nanos();
    if (worker.open() && reported.nanos() > worker.sinceNanos()) {
      worker = closed(worker, reported.nanos());
      view.line(holder.name() + " took over after " + worker.length().toMillis() + " ms");
    }
    // Reports can arrive late, so only one received after the restart proves recovery.
    if (outage.open() && reported.nanos() > serverBackNanos) {
      outage = closed(outage, reported.nanos());
      outages.add(outage.length());
      view.line("grants resumed " + outage.length().toMillis() + " ms after the kill");
    }
  }

  private Outage closed(Outage open, long nanos) {
    brokenNanos += nanos - open.sinceNanos();
    return new Outage(open.sinceNanos(), Duration.ofNanos(nanos - open.sinceNanos()));
  }

  /**
   * Returns whether the next crash is due. Crashes are evenly spaced. One is postponed while the
   * store recovers, but not beyond 80% of the rounds.
   */
  private boolean isCrashDue() throws IOException {
    int done = outages.size();
    return done < store.plannedCrashes()
        && counted() >= (long) total * (done + 1) / (store.plannedCrashes() + 1)
        && (store.isRecovered() || counted() >= (long) total * 4 / 5);
  }

  private void crashStore() throws IOException, InterruptedException {
    long killedNanos = System.nanoTime();
    serverBackNanos = store.crashAndRestart(view);
    outage = new Outage(killedNanos, Duration.ZERO);
    progress.made();
  }

  private long counted() {
    return workers.stream().mapToLong(DemoWorker::counted).sum();
  }

  private DemoResult result() throws IOException {
    var writes = new FencedCounter(place.directory().resolve("counter")).writes();
    double activeSeconds = (lastGrantNanos - firstGrantNanos - brokenNanos) / 1e9;
    return new DemoResult(
        total,
        counted(),
        granted,
        fenced,
        lost,
        writes,
        worker.length(),
        store.plannedCrashes(),
        List.copyOf(outages),
        granted / activeSeconds,
        Duration.ofNanos(System.nanoTime() - started));
  }
}
