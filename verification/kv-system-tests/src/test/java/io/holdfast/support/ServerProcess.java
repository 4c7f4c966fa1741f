package io.holdfast.support;

import io.holdfast.cli.Holdfast;
import io.holdfast.testkit.internal.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A real server in a process of its own, for tests that kill it. Confined to one thread. */
public final class ServerProcess implements AutoCloseable {
  private static final String FIRST_LINE = "listening on ";

  /** Many times the start-up time on a busy machine. */
  private static final long START_SECONDS = 120;

  private final Process process;
  private final String url;

  private ServerProcess(Process process, String url) {
    this.process = process;
    this.url = url;
  }

  /**
   * Starts a server on {@code data}; port 0 picks a free one. Its standard error goes to {@code
   * data.err}.
   */
  public static ServerProcess start(Path data, int port, String... options) throws IOException {
    return startUnder(List.of(), data, port, options);
  }

  /** Starts a server under a wrapper program, which exits with the server's status. */
  public static ServerProcess startUnder(
      List<String> program, Path data, int port, String... options) throws IOException {
    return startUnder(program, command(), data, port, options);
  }

  /** The same with another command for {@code holdfast}, such as that of an earlier release. */
  public static ServerProcess startUnder(
      List<String> program, List<String> holdfast, Path data, int port, String... options)
      throws IOException {
    var arguments = new ArrayList<String>();
    arguments.addAll(
        List.of("server", "--data", data.toString(), "--port", Integer.toString(port)));
    arguments.addAll(List.of(options));
    Path errors = data.resolveSibling(data.getFileName() + ".err");
    var command = new ArrayList<>(program);
    command.addAll(holdfast);
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
            .start();
    String line = firstLine(process);
    if (line == null || !line.startsWith(FIRST_LINE)) {
      end(process);
      throw new DidNotStartException(process.exitValue(), Files.readString(errors));
    }
    return new ServerProcess(process, line.substring(FIRST_LINE.length()));
  }

  /** Returns null if the server exits without a line, or is killed because it stays silent. */
  private static @Nullable String firstLine(Process process) throws IOException {
    var patience = new CompletableFuture<Void>();
    var _ =
        patience
            .completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS)
            .thenRun(() -> endNow(process));
    try {
      return new BufferedReader(process.inputReader(StandardCharsets.UTF_8)).readLine();
    } finally {
      patience.cancel(false);
    }
  }

  private static void endNow(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /** The server ended instead of serving. */
  public static final class DidNotStartException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final int status;

    DidNotStartException(int status, String errors) {
      super("no server, but exit status " + status + "\n" + errors);
      this.status = status;
    }

    /** Its exit status. */
    public int status() {
      return status;
    }
  }

  /** Its output has closed, so it should exit soon. Otherwise kills it and its descendants. */
  private static void end(Process process) {
    try {
      process.waitFor(10, TimeUnit.SECONDS);
      endNow(process);
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The command line that runs {@code holdfast arguments…} on this JVM. */
  public static List<String> command(String... arguments) {
    // Maven passes the packaged jars and their class-data archive, which shortens every start.
    String packaged = System.getProperty("holdfast.packaged.classpath");
    String archive = "-XX:SharedArchiveFile=" + System.getProperty("holdfast.packaged.archive");
    ChildJvm jvm =
        packaged == null
            ? ChildJvm.small("-Xmx256m")
            : ChildJvm.small("-Xmx256m", archive, "-Xlog:cds*=off").classPath(packaged);
    List<String> command = jvm.process(Holdfast.class, arguments).command();
    // As the launcher does. The JVM would write its warnings past the guarded streams.
    command.addAll(
        1, List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    return command;
  }

  public long pid() {
    return process.pid();
  }

  public String url() {
    return url;
  }

  public int port() {
    return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
  }

  /** Whether it has ended, or does within {@code bound}. */
  public boolean endsWithin(Duration bound) throws InterruptedException {
    return process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Its exit status, once it has ended by itself. */
  public int awaitEnd(Duration bound) throws InterruptedException {
    if (!endsWithin(bound)) {
      throw new AssertionError("the server has not ended within " + bound);
    }
    return process.exitValue();
  }

  /** SIGKILL, and waits until it is gone. */
  public void kill() throws InterruptedException {
    endNow(process);
    process.waitFor();
  }

  /** Pauses the server with SIGSTOP. */
  public void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  /** SIGCONT. */
  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  /** SIG{@code name}. */
  public void signal(String name) throws IOException, InterruptedException {
    int status =
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
    if (status != 0) {
      throw new IllegalStateException("kill -" + name + " ended with " + status);
    }
  }

  /** SIGTERM; the server has to end by itself in good time. */
  @Override
  public void close() throws IOException {
    if (!process.isAlive()) {
      return;
    }
    try {
      signal("CONT");
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      if (!process.waitFor(20, TimeUnit.SECONDS)) {
        throw new IllegalStateException("the server did not end within 20 s of SIGTERM");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      endNow(process);
    }
  }
}
