package io.holdfast.cli.held;

import io.holdfast.raft.internal.storage.PlainReason;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A process that stops a command if this JVM dies without having done so, as after SIGKILL.
 * Thread-safe.
 *
 * <p>It reads two lines from a pipe: the command's process ID, and a dismissal. The operating
 * system closes the pipe when this JVM ends, so an end without the second line means that it was
 * killed.
 */
public final class Watchdog {
  private static final String SHELL = "/bin/sh";

  /**
   * Waits in a shell, so that a second JVM runs only when it has work. Signals to the whole process
   * group are this JVM's to handle.
   */
  private static final String WAIT =
      "trap '' HUP INT QUIT TERM; read -r pid; read -r dismissal && exit; echo \"$pid\" | \"$@\"";

  private final Process process;

  private Watchdog(Process process) {
    this.process = process;
  }

  /** Starts a watchdog for the command that will have the token {@code mark}. */
  static Watchdog start(String mark, Duration grace) {
    var command = new ArrayList<String>();
    if (Files.isExecutable(Path.of(SHELL))) {
      command.addAll(List.of(SHELL, "-c", WAIT, "holdfast-watchdog"));
    }
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of(Watchdog.class.getName(), mark, Long.toString(grace.toNanos())));
    var builder =
        new ProcessBuilder(command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    // The user's options may conflict with these, or open a port.
    builder
        .environment()
        .keySet()
        .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    try {
      return new Watchdog(builder.start());
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot start the command's watchdog, so the command has not run: " + PlainReason.of(e),
          e);
    }
  }

  /** Names the command's process. Until then, its processes can be found only by their token. */
  void watch(long pid) {
    send(pid + "\n");
  }

  /** Ends the watchdog, which then stops nothing. Idempotent. */
  void dismiss() {
    send("\n\n");
  }

  private synchronized void send(String lines) {
    try {
      process.getOutputStream().write(lines.getBytes(StandardCharsets.US_ASCII));
      process.getOutputStream().flush();
    } catch (IOException ended) {
      // It was dismissed before, or someone has killed it.
    }
  }

  /** Runs the watchdog. The arguments are the command's token, and its grace in nanoseconds. */
  public static void main(String[] args) throws IOException {
    var pipe = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    Optional<ProcessHandle> command =
        Optional.ofNullable(pipe.readLine())
            .filter(pid -> !pid.isEmpty())
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)));
    if (pipe.readLine() == null) {
      new ProcessTree(command, args[0])
          .terminate(Duration.ofNanos(Long.parseLong(args[1])), () -> {});
    }
  }
}
