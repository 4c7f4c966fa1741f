package io.holdfast.cli.cluster.local;

import io.holdfast.cli.support.CliProcess;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The process and files of one local node. The process outlives the command that starts it. Not
 * thread-safe.
 */
final class LocalNode {
  private static final String ERROR_PREFIX = "holdfast: ";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final Path directory;
  private final NodePorts ports;
  private final PidFile pid;
  private long logStart;

  LocalNode(Path directory, NodePorts ports) {
    this.directory = directory;
    this.ports = ports;
    this.pid = new PidFile(directory.resolve(ports.name() + ".pid"));
  }

  String name() {
    return ports.name();
  }

  NodePorts ports() {
    return ports;
  }

  /** Returns the log file, which every start appends to. */
  Path log() {
    return directory.resolve(name() + ".log");
  }

  /** Returns the node's process if it is running. */
  Optional<ProcessHandle> running() throws IOException {
    return pid.running(ports);
  }

  /**
   * Starts the process without waiting for it to become ready.
   *
   * @param peers the peer address of every node
   * @param more additional server arguments
   */
  void launch(List<String> peers, List<String> more) throws IOException {
    var options = new ArrayList<String>();
    options.addAll(List.of("--data", directory.resolve(name()).toString()));
    options.addAll(List.of("--host", NodePorts.HOST));
    options.addAll(List.of("--port", Integer.toString(ports.clients())));
    options.addAll(List.of("--http-host", NodePorts.HOST));
    options.addAll(List.of("--http", Integer.toString(ports.http())));
    options.addAll(List.of("--node", name(), "--cluster", String.join(",", peers)));
    options.addAll(more);
    logStart = Files.exists(log()) ? Files.size(log()) : 0;
    // Leave no pipe open, or a reader of this command's output would wait for the node to exit.
    Process process =
        CliProcess.server(log(), options)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .start();
    process.getOutputStream().close();
    pid.write(process.toHandle());
  }

  /**
   * Returns whether the node is ready.
   *
   * @throws LocalFaultException if it has exited
   */
  boolean isReady(ReadinessProbe probe) throws IOException, InterruptedException {
    if (running().isEmpty()) {
      throw new LocalFaultException(
          "%s exited during startup: %s; see %s".formatted(name(), logTail(), log()));
    }
    return probe.ready(ports);
  }

  /** Returns the last log line since launch, which explains a failed start. */
  private String logTail() throws IOException {
    String output;
    try (var channel = FileChannel.open(log(), StandardOpenOption.READ)) {
      channel.position(logStart);
      output =
          new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8)
              .strip();
    }
    String last = output.substring(output.lastIndexOf('\n') + 1);
    return last.isEmpty()
        ? "no output"
        : last.startsWith(ERROR_PREFIX) ? last.substring(ERROR_PREFIX.length()) : last;
  }

  /**
   * Stops the node gracefully.
   *
   * @return whether it was running
   * @throws LocalFaultException if it does not exit within {@code timeout}
   */
  boolean stop(Duration timeout) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = running();
    if (process.isEmpty()) {
      pid.remove();
      return false;
    }
    process.get().destroy();
    if (!awaitExit(process.get(), timeout)) {
      throw new LocalFaultException(
          ("%s (process %s) did not stop within %s s; force it with 'holdfast cluster kill"
                  + " %s', or check %s")
              .formatted(name(), process.get().pid(), timeout.toSeconds(), name(), log()));
    }
    pid.remove();
    return true;
  }

  /** Sends SIGKILL and waits for the exit. Returns whether the node was running. */
  boolean kill(Duration timeout) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = running();
    if (process.isEmpty()) {
      return false;
    }
    process.get().destroyForcibly();
    if (!awaitExit(process.get(), timeout)) {
      throw new LocalFaultException(
          "%s (process %s) is still running after SIGKILL; it may be blocked on disk I/O"
              .formatted(name(), process.get().pid()));
    }
    pid.remove();
    return true;
  }

  private static boolean awaitExit(ProcessHandle process, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (PidFile.isAlive(process)) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      try {
        process.onExit().get(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException | ExecutionException lookAgain) {
        // onExit never completes for an unreaped zombie, so poll isAlive instead.
      }
    }
    return true;
  }
}
