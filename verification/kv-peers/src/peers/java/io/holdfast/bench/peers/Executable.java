package io.holdfast.bench.peers;

import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.UnavailableException;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Locates and starts a server's executable. */
record Executable(String name) {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** Searches the PATH and the sbin directories, where distributions install some servers. */
  Optional<Path> path() {
    return Stream.concat(
            Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
            Stream.of("/usr/sbin", "/usr/local/sbin"))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  Optional<String> missing() {
    return path().isPresent() ? Optional.empty() : Optional.of("no " + name + " on the PATH");
  }

  /** Starts the executable and waits until {@code port} accepts connections. */
  Process start(ProcessWorkspace place, Path data, int port, List<String> arguments)
      throws IOException, InterruptedException {
    return start(place, data, port, command(arguments));
  }

  /** Returns the first line that {@code --version} prints, or an empty string. */
  String version() {
    try (var output = command(List.of("--version")).start().inputReader()) {
      return output.lines().findFirst().orElse("");
    } catch (IOException unknown) {
      return "";
    }
  }

  /** Builds the command line. */
  ProcessBuilder command(List<String> arguments) {
    Path program =
        path().orElseThrow(() -> new UnavailableException("no " + name + " on the PATH"));
    var command = new ArrayList<>(List.of(program.toString()));
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }

  /** Starts {@code command} and waits until {@code port} accepts connections. */
  static Process start(ProcessWorkspace place, Path data, int port, ProcessBuilder command)
      throws IOException, InterruptedException {
    Process process = launch(place, data, command);
    await(place, data, port, process);
    return process;
  }

  /** Starts {@code command} without waiting, for nodes that need each other to become ready. */
  static Process launch(ProcessWorkspace place, Path data, ProcessBuilder command)
      throws IOException {
    return place.launch(
        command
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log(data).toFile())));
  }

  /** Waits until {@code port} accepts connections, and stops the process on timeout. */
  static void await(ProcessWorkspace place, Path data, int port, Process process)
      throws IOException, InterruptedException {
    long started = System.nanoTime();
    while (!acceptsConnections(port)) {
      if (!process.isAlive() || System.nanoTime() - started > START_TIMEOUT.toNanos()) {
        place.stop(process);
        throw new UnavailableException(
            process.info().command().orElse("the server")
                + " did not start: "
                + Files.readString(log(data)).strip());
      }
      Thread.sleep(2);
    }
  }

  /** Returns the log file for the server that uses this data directory. */
  static Path log(Path data) {
    return data.resolveSibling(data.getFileName() + ".log");
  }

  private static boolean acceptsConnections(int port) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
      // A socket that is assigned the target port connects to itself, not to the server.
      return socket.getLocalPort() != port;
    } catch (IOException notYet) {
      return false;
    }
  }
}
