package io.holdfast.cli.support;

import io.holdfast.kv.UnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Launches {@code holdfast} as a child process, using this process's JVM and class path. */
public final class CliProcess {
  /** The prefix of the line in which a server prints its URL. */
  public static final String LISTENING = "listening on ";

  /** Begins the line in which a server prints the address of its console. */
  public static final String CONSOLE_PREFIX = "console on ";

  /** A name instead of a reference, because the main class depends on every command. */
  private static final String MAIN_CLASS = "io.holdfast.cli.Holdfast";

  private CliProcess() {}

  /**
   * Builds a {@code holdfast} command with this process's JVM options; stderr goes to {@code log}.
   * It does not inherit the shell's login, which is meant for another server.
   */
  public static ProcessBuilder client(Path log, List<String> arguments) {
    var client = command("HOLDFAST_JVM", "-XX:+UseSerialGC -Xmx256m", log, arguments);
    client.environment().keySet().removeIf(name -> name.matches(LoginOptions.VARIABLES));
    return client;
  }

  /** Builds a {@code holdfast server} command with the launcher's JVM options for servers. */
  public static ProcessBuilder server(Path log, List<String> arguments) {
    var all = new ArrayList<>(List.of("server"));
    all.addAll(arguments);
    return command("HOLDFAST_SERVER_JVM", "-XX:+UseG1GC -Xms36m", log, all);
  }

  /**
   * Waits for a server to start and returns its URL.
   *
   * @param output the server's standard output
   * @param log the file that receives its standard error
   * @throws UnavailableException if the server exits instead; the message includes its log
   */
  public static String url(BufferedReader output, Path log) throws IOException {
    String line = output.readLine();
    if (line == null || !line.startsWith(LISTENING)) {
      throw new UnavailableException("the server did not start: " + Files.readString(log).strip());
    }
    return line.substring(LISTENING.length());
  }

  private static ProcessBuilder command(
      String optionsVariable, String fallback, Path log, List<String> arguments) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    String options = System.getenv().getOrDefault(optionsVariable, fallback);
    command.addAll(List.of(options.strip().split("\\s+")));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN_CLASS));
    command.addAll(arguments);
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
  }
}
