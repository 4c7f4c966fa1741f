package io.holdfast.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.CliProcess;
import io.holdfast.support.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands protect a person at a terminal from mistakes, and do not stop scripts. */
@Tag("extended")
@Timeout(180)
class TerminalIT {
  @TempDir Path directory;
  private String url = "";

  @Test
  void shouldConfirmAndAuditDestructiveCommands() throws Exception {
    Path log = directory.resolve("log");
    Process server =
        new ProcessBuilder(ServerProcess.command("server", "--memory", "--port", "0"))
            .redirectError(log.toFile())
            .start();
    try {
      url = CliProcess.url(server.inputReader(UTF_8), log);
      String mistaken = typed(2, "", "lock release echo");
      assertTrue(mistaken.matches("(?s).*no command 'release', only .*evict.*"), mistaken);
      assertTrue(typed(2, "", "elect status echo").contains("'holdfast elect status -- echo'"));
      assertTrue(scripted(0, "lock pay echo ran").matches("(?s).*'--' is missing.*\nran\n"));
      assertFalse(Files.readString(log).contains("audit"), "a release is routine");

      assertTrue(typed(0, "y\n", "kv del locks lock.pay").contains("take a lock from its holder"));
      assertTrue(typed(1, "\n", "kv rm locks").contains("nothing was changed"));
      assertFalse(Files.readString(log).contains("removal of bucket"));
      assertEquals("", typed(0, "", "kv rm locks --yes"));
      scripted(0, "kv add b");
      scripted(0, "kv purge b k");

      String audit = Files.readString(log);
      for (String act :
          List.of(
              "removal of lock.pay in bucket locks",
              "removal of bucket locks",
              "purge of k in bucket b")) {
        assertTrue(audit.contains(act), audit);
      }
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  /** Runs the command on a pseudo-terminal. */
  private String typed(int expected, String input, String line) throws Exception {
    String command =
        ServerProcess.command(line.split(" ", -1)).stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    return run(expected, input, List.of("script", "-qec", command, "/dev/null"));
  }

  private String scripted(int expected, String line) throws Exception {
    return run(expected, "", ServerProcess.command(line.split(" ", -1)));
  }

  private String run(int expected, String input, List<String> command)
      throws IOException, InterruptedException {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("HOLDFAST_URL", url);
    Process process = builder.start();
    try (var keyboard = process.getOutputStream()) {
      keyboard.write(input.getBytes(UTF_8));
      keyboard.flush();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertEquals(expected, process.waitFor(), output);
      return output;
    }
  }
}
