package io.holdfast.cli.demo;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.internal.thread.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A worker process and its progress. Confined to the demo's main thread; a reader thread per
 * process only queues events.
 */
final class DemoWorker {
  private final String name;
  private final int rounds;
  private final BlockingQueue<DemoEvent> events;
  private @Nullable Process process;
  private boolean silent = true;
  private int counted;

  DemoWorker(String name, int rounds, BlockingQueue<DemoEvent> events) {
    this.name = name;
    this.rounds = rounds;
    this.events = events;
  }

  String name() {
    return name;
  }

  int rounds() {
    return rounds;
  }

  int counted() {
    return counted;
  }

  void count() {
    counted++;
  }

  long pid() {
    return process == null ? 0 : process.pid();
  }

  /** Returns true on the first call after each start. */
  boolean hasJustJoined() {
    boolean first = silent;
    silent = false;
    return first;
  }

  boolean complete() {
    return counted == rounds;
  }

  /**
   * Starts a process for the remaining rounds. It hangs in round {@code hangInRound} (zero-based,
   * or -1 for never).
   */
  void start(ProcessWorkspace place, String url, int hangInRound) throws IOException {
    Path directory = place.directory();
    var arguments =
        new ArrayList<>(
            List.of(
                "demo-worker",
                "--url",
                url,
                "--file",
                directory.resolve("counter").toString(),
                "--rounds",
                Integer.toString(rounds - counted),
                "--name",
                name));
    if (hangInRound >= 0) {
      arguments.addAll(List.of("--hang-in-round", Integer.toString(hangInRound)));
    }
    Process started = place.launch(CliProcess.client(directory.resolve(name + ".log"), arguments));
    process = started;
    silent = true;
    DaemonThreads.create(name + "-reader", () -> listen(started)).start();
  }

  /** Sends SIGKILL. */
  void kill() {
    if (process != null) {
      process.destroyForcibly();
    }
  }

  /** Queues the process's reports, followed by its exit. */
  void listen(Process started) {
    try (var lines = new BufferedReader(started.inputReader(StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        WorkerReport report = WorkerReport.parse(line);
        if (report != null) {
          events.add(new DemoEvent.Reported(this, report, System.nanoTime()));
        }
      }
    } catch (IOException e) {
      // Killing a worker can close its stream; the exit is reported below.
    } finally {
      events.add(new DemoEvent.Ended(this, started.onExit().join().exitValue()));
    }
  }
}
