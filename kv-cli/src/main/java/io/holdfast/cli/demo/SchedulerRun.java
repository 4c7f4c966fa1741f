package io.holdfast.cli.demo;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Runs the scheduler demo: several processes share a job that is due every second, and its owner is
 * killed. Confined to the demo's main thread; reports arrive through a queue.
 */
final class SchedulerRun {
  private static final int FLEET = 3;
  private static final int BEFORE_THE_KILL = 5;
  private static final int AFTER_THE_KILL = 6;

  private final ProcessWorkspace place;
  private final String url;
  private final DemoView view;
  private final BlockingQueue<ReportedRun> events = new LinkedBlockingQueue<>();
  private final Map<String, Process> fleet = new LinkedHashMap<>();
  private final Progress progress = new Progress();

  /** A run and the process that reported it. */
  record ReportedRun(String by, Tick tick) {}

  SchedulerRun(ProcessWorkspace place, String url, DemoView view) {
    this.place = place;
    this.url = url;
    this.view = view;
  }

  /** Runs the demo to completion. */
  SchedulerResult run() throws IOException, InterruptedException {
    view.line("starting " + FLEET + " processes with one job, due each second");
    for (int number = 1; number <= FLEET; number++) {
      start("process-" + number);
    }
    var reported = new ArrayList<ReportedRun>();
    listen(reported, BEFORE_THE_KILL);
    String killed = reported.get(reported.size() - 1).by();
    var process = Objects.requireNonNull(fleet.get(killed));
    place.kill(process);
    long since = System.nanoTime();
    view.line(killed + " (pid " + process.pid() + "), which runs the job, was killed (SIGKILL)");
    do {
      listen(reported, 1); // Reports from the killed process may still be queued.
    } while (reported.get(reported.size() - 1).by().equals(killed));
    var takeover = Duration.ofNanos(System.nanoTime() - since);
    view.line("the job resumed after " + takeover.toMillis() + " ms");
    int replaced = reported.size() - 1;
    listen(reported, AFTER_THE_KILL - 1);
    return new SchedulerResult(reported, recorded(), killed, replaced);
  }

  private void start(String name) throws IOException {
    var arguments = List.of("demo-scheduler", "--url", url, "--name", name);
    var process =
        place.launch(CliProcess.client(place.directory().resolve(name + ".log"), arguments));
    fleet.put(name, process);
    DaemonThreads.create(name + "-reader", () -> readReports(name, process)).start();
  }

  private void readReports(String name, Process process) {
    try (var lines = new BufferedReader(process.inputReader(StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        events.add(new ReportedRun(name, Tick.parse(line)));
      }
    } catch (IOException killed) {
      // Killing a process can close its stream; there is nothing more to read.
    }
  }

  private void listen(List<ReportedRun> reported, int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      var next = progress.next(events, reported.size() + " runs");
      progress.made();
      reported.add(next);
      view.line(next.tick().scheduled() + " was run by " + next.by());
    }
  }

  /** Returns the job's stored runs, oldest first. */
  private List<Run> recorded() throws InterruptedException {
    try (var scheduler = ThreadScheduler.create("demo");
        var store = RemoteStore.connect(RemoteOptions.to(url).scheduler(scheduler).build());
        var jobs = Jobs.on(store, LocksOptions.on(scheduler).bucket(Jobs.BUCKET))) {
      var runs = new ArrayList<>(jobs.status(SchedulerCommand.JOB).runs());
      Collections.reverse(runs);
      return runs;
    }
  }
}
