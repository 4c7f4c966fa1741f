package io.holdfast.cli.faults;

import io.holdfast.testkit.internal.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Processes of one main class, which are killed and paused. Confined to one thread. */
final class WorkerFleet implements AutoCloseable {
  private final Path directory;
  private final Class<?> main;
  private final List<String> arguments;
  private final List<Process> processes = new ArrayList<>();

  /**
   * Starts so many processes; what they say goes to {@link #log files} in {@code directory}.
   *
   * @param main gets the process's name and then {@code arguments}
   */
  WorkerFleet(Path directory, int size, Class<?> main, List<String> arguments) throws IOException {
    this.directory = directory;
    this.main = main;
    this.arguments = List.copyOf(arguments);
    for (int i = 0; i < size; i++) {
      processes.add(start(i));
    }
  }

  List<String> names() {
    var names = new ArrayList<String>();
    for (int i = 0; i < processes.size(); i++) {
      names.add(name(i));
    }
    return names;
  }

  private static String name(int which) {
    return "p" + which;
  }

  private Process start(int which) throws IOException {
    var worker = ChildJvm.small("-Xmx64m").process(main, name(which));
    worker.command().addAll(arguments);
    return worker
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name(which)).toFile()))
        .start();
  }

  /** Returns the log of the process with this name, which includes its predecessors' output. */
  Path log(String name) {
    return directory.resolve(name + ".log");
  }

  /** Kills a process with SIGKILL, and starts a replacement. */
  void replace(int which) throws IOException, InterruptedException {
    kill(processes.get(which));
    processes.set(which, start(which));
  }

  /** SIGSTOP for so long, and SIGCONT. */
  void pause(int which, long millis) throws IOException, InterruptedException {
    signal(which, "STOP");
    TimeUnit.MILLISECONDS.sleep(millis); // the fault itself
    signal(which, "CONT");
  }

  private void signal(int which, String name) throws IOException, InterruptedException {
    String pid = Long.toString(processes.get(which).pid());
    int status = new ProcessBuilder("kill", "-" + name, pid).start().waitFor();
    if (status != 0) {
      throw new IOException("kill -" + name + " " + pid + " ended with " + status);
    }
  }

  private static void kill(Process process) throws InterruptedException {
    process.destroyForcibly();
    process.waitFor();
  }

  /** SIGKILL for all. */
  @Override
  public void close() {
    processes.forEach(Process::destroyForcibly);
  }
}
