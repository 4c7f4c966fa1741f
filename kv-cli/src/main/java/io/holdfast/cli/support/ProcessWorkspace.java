package io.holdfast.cli.support;

import io.holdfast.cli.bench.process.Network;
import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A temporary directory and the child processes that use it. Closing it, or Ctrl-C, stops the
 * processes and deletes the directory unless {@link #keep} was called. Thread-safe.
 */
public final class ProcessWorkspace implements AutoCloseable {
  private static final long STOP_TIMEOUT_SECONDS = 10;
  private static final int MAX_DELETE_ATTEMPTS = 5;

  private final Path directory;
  private final Network network;
  private final Deque<Process> processes = new ArrayDeque<>();
  private final Thread atShutdown = new Thread(this::stop, "holdfast-workplace-shutdown");
  private int folders;
  private boolean closed;
  private boolean kept;

  private ProcessWorkspace(Path directory, Duration delay) {
    this.network = new Network(delay);
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(atShutdown);
  }

  /** Creates a directory under {@code parent} whose name starts with {@code name}. */
  public static ProcessWorkspace in(Path parent, String name) throws IOException {
    return in(parent, name, Duration.ZERO);
  }

  /** Creates a workspace whose {@link #network} has a one-way delay. */
  public static ProcessWorkspace in(Path parent, String name, Duration delay) throws IOException {
    return new ProcessWorkspace(Files.createTempDirectory(parent, name), delay);
  }

  /** Returns the path between the processes. */
  public Network network() {
    return network;
  }

  /** Returns the temporary directory. */
  public Path directory() {
    return directory;
  }

  /** Creates an empty, uniquely named subdirectory. */
  public synchronized Path folder(String name) {
    try {
      return Files.createDirectory(directory.resolve(name + "-" + ++folders));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a directory in " + directory, e);
    }
  }

  /** Starts a process that is stopped on close. */
  public synchronized Process launch(ProcessBuilder command) throws IOException {
    if (closed) {
      throw new UnavailableException("cannot start a process during shutdown");
    }
    Process process = command.start();
    processes.push(process);
    return process;
  }

  /** Stops a process with SIGTERM, then with SIGKILL if it does not exit in time. */
  public void stop(Process process) {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    forget(process);
  }

  /** Sends SIGKILL and waits for the process to exit. */
  public void kill(Process process) throws InterruptedException {
    process.destroyForcibly().waitFor();
    forget(process);
  }

  private synchronized void forget(Process process) {
    processes.remove(process);
  }

  /** Preserves the directory. Returns false if shutdown has already begun deleting it. */
  public synchronized boolean keep() {
    kept = !closed;
    return kept;
  }

  private synchronized List<Process> closeAndList() {
    closed = true;
    return new ArrayList<>(processes);
  }

  private void stop() {
    List<Process> left = closeAndList();
    left.forEach(Process::destroy);
    left.forEach(this::stop);
    network.close();
    remove();
  }

  /**
   * Deletes the directory, retrying in case files are still being written. Synchronized because the
   * shutdown hook can race with {@link #close}.
   */
  private synchronized void remove() {
    if (kept) {
      return;
    }
    IOException failure = null;
    for (int attempt = 0; attempt < MAX_DELETE_ATTEMPTS; attempt++) {
      try {
        delete(directory);
        return;
      } catch (IOException e) {
        failure = e;
      }
    }
    System.err.println("holdfast: cannot remove " + directory + ": " + failure);
  }

  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(atShutdown);
    } catch (IllegalStateException shuttingDown) {
      // The shutdown hook is already cleaning up.
    }
  }

  private static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause(); // A file disappeared during the walk.
    }
  }
}
