package io.holdfast.simulation.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/**
 * A {@code nats-server} process on a free loopback port. The binary comes from {@code
 * -Dholdfast.nats-server} or the PATH. Not thread-safe.
 */
public final class NatsServerProcess implements AutoCloseable {
  private static final Pattern LISTENING = Pattern.compile("client connections on (\\S*:\\d+)");
  private static final long SECONDS_TO_END = 20;

  private final Process process;
  private final String address;

  private NatsServerProcess(Process process, String address) {
    this.process = process;
    this.address = address;
  }

  /**
   * Starts a server with its data in {@code directory} and waits until it is ready. Skips the test
   * if no binary is installed.
   */
  public static NatsServerProcess startOrSkip(Path directory) throws IOException {
    return startOrSkip("-js", "-sd", directory.toString());
  }

  /**
   * Starts a server with a configuration file, overriding its address. Skips the test if no binary
   * is installed.
   */
  public static NatsServerProcess startByFileOrSkip(Path file) throws IOException {
    return startOrSkip("-c", file.toString());
  }

  /**
   * Starts a server with a configuration file on a given address, which it can use again after a
   * restart. Skips the test if no binary is installed.
   */
  public static NatsServerProcess startByFileOrSkip(Path file, InetSocketAddress address)
      throws IOException {
    return startOrSkip(
        "-c",
        file.toString(),
        "-a",
        address.getHostString(),
        "-p",
        Integer.toString(address.getPort()));
  }

  private static NatsServerProcess startOrSkip(String... how) throws IOException {
    Path binary =
        binary()
            .orElseGet(() ->
                Assumptions.abort(
                    "no nats-server on the PATH: install it or set -Dholdfast.nats-server"));
    return start(binary, how);
  }

  private static Optional<Path> binary() {
    String named = System.getProperty("holdfast.nats-server", "");
    if (!named.isEmpty()) {
      return Optional.of(Path.of(named));
    }
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
    return Arrays.stream(path.split(":"))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, "nats-server"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Reads the server's log until it reports readiness or exits. */
  private static NatsServerProcess start(Path binary, String... how) throws IOException {
    var command = new ArrayList<>(List.of(binary.toString(), "-a", "127.0.0.1", "-p", "-1"));
    command.addAll(List.of(how));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    var log = new StringBuilder();
    String address = "";
    BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      log.append(line).append('\n');
      Matcher found = LISTENING.matcher(line);
      if (found.find()) {
        address = found.group(1);
      }
      if (line.contains("Server is ready")) {
        drain(lines);
        return new NatsServerProcess(process, address);
      }
    }
    throw new IOException(command + " exited before it was ready:\n" + log);
  }

  /** Discards further output, because a full pipe would block the server. */
  private static void drain(BufferedReader lines) {
    var reader =
        new Thread(
            () -> {
              try {
                lines.lines().forEach(line -> {});
              } catch (java.io.UncheckedIOException ended) {
                // The server was stopped while writing.
              }
            },
            "nats-server log");
    reader.setDaemon(true);
    reader.start();
  }

  /** Returns the client URL. */
  public String url() {
    return "nats://" + address;
  }

  /** Signals the server to reload its configuration, without waiting for it. */
  public void reload() throws IOException {
    new ProcessBuilder("kill", "-HUP", Long.toString(process.pid())).start();
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(SECONDS_TO_END, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
