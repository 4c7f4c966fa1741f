package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a short run of each demo passes its checks. */
@Tag("G28")
@Tag("extended")
class DemoIT {
  @Test
  @Timeout(value = 90, unit = TimeUnit.SECONDS)
  void shouldPassEveryCheckOfTheLockDemo() throws Exception {
    String shown = passes("demo", "--workers", "3", "--rounds", "60");

    assertTrue(shown.contains("✓ the count is 180"), shown);
    assertInOrder(
        shown,
        "starting a durable server",
        "is listening on nats://",
        "starting 3 workers",
        ") holds the mutex for the first time",
        "worker-1 was killed",
        "worker-1 was restarted",
        "took over after",
        "is killed (SIGKILL) in mid-run",
        "restarted with its data",
        "grants resumed");
    assertTrue(shown.contains("was killed (SIGKILL) while it held the mutex"), shown);
    assertTrue(shown.contains("✓ tokens are strictly increasing"), shown);
    assertFalse(shown.contains("\tat "), shown);
  }

  @Test
  @Tag("G33")
  @Timeout(value = 120, unit = TimeUnit.SECONDS)
  @Tag("soak")
  void shouldPassEveryCheckOnAClusterWhoseLeaderIsKilledTwice() throws Exception {
    String shown = passes("demo", "--nodes", "3", "--workers", "3", "--rounds", "100");

    assertTrue(shown.contains("✓ the count is 300"), shown);
    assertInOrder(
        shown,
        "starting 3 durable servers",
        "a cluster of 3 nodes is serving on nats://",
        "the leader, is killed (SIGKILL)",
        " leads ",
        "is restarting with its data",
        "the leader, is killed (SIGKILL)",
        "is restarting with its data",
        "✓ the cluster survived 2 leader crashes");
    assertFalse(shown.contains("\tat "), shown);
  }

  @Test
  @Timeout(value = 90, unit = TimeUnit.SECONDS)
  @Tag("soak")
  void shouldPassEveryCheckOfTheConfigDemo() throws Exception {
    String shown = passes("demo", "--config");

    assertInOrder(
        shown,
        "100 services watch limits.parallel",
        "200 changes reached the services",
        "'limits.parallel' is 'many' and must be a whole number",
        "rolled back to revision",
        "is killed (SIGKILL)",
        "starts without the server, from its local copy: 290",
        "✓ every service saw every change, in order",
        "✓ every service rejected the invalid value",
        "✓ one rollback restored every service",
        "✓ a service started while the server was down",
        "✓ that service caught up when the server returned");
    assertFalse(shown.contains("\tat "), shown);
  }

  @Test
  @Timeout(value = 90, unit = TimeUnit.SECONDS)
  @Tag("soak")
  void shouldRunNoTickTwiceWhenTheSchedulerLeaderIsKilled() throws Exception {
    String shown = passes("demo", "--scheduler");

    assertInOrder(
        shown,
        "starting 3 processes",
        " was run by process-",
        "which runs the job, was killed (SIGKILL)",
        "the job resumed after",
        " runs, no tick ran twice",
        "✓ the store recorded every run");
    assertFalse(shown.contains("\tat "), shown);
  }

  @Test
  @Tag("soak")
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  void shouldFailOnlyOnceItMakesNoProgress(@TempDir Path temporary) throws Exception {
    var command = new ArrayList<>(ServerProcess.command("demo", "--rounds", "100000"));
    command.add(1, "-Djava.io.tmpdir=" + temporary);
    Path output = temporary.resolve("output");
    Process demo =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertFalse(demo.waitFor(65, TimeUnit.SECONDS), Files.readString(output));
      for (ProcessHandle child : demo.children().toList()) {
        new ProcessBuilder("kill", "-STOP", "" + child.pid()).start().waitFor();
      }

      assertEquals(ExitCode.LOCAL_FAULT, demo.waitFor());
      assertTrue(
          Files.readString(output).contains("60 s without progress"), Files.readString(output));
    } finally {
      demo.descendants().forEach(ProcessHandle::destroyForcibly);
      demo.destroyForcibly();
    }
  }

  /** Returns the output of the demo, which must succeed. */
  @Test
  @Timeout(value = 90, unit = TimeUnit.SECONDS)
  void shouldIgnoreTheLoginVariablesOfTheShell() throws Exception {
    var demo =
        new ProcessBuilder(ServerProcess.command("demo", "--workers", "2", "--rounds", "20"));
    for (String name :
        "USER PASSWORD TOKEN NKEY CREDS JS_DOMAIN TLS_CA TLS_CERT TLS_KEY".split(" ", -1)) {
      demo.environment().put("HOLDFAST_" + name, "other");
    }

    String shown = passes(demo);

    assertTrue(shown.contains("✓ the count is 40"), shown);
  }

  private static String passes(String... arguments) throws Exception {
    return passes(new ProcessBuilder(ServerProcess.command(arguments)));
  }

  private static String passes(ProcessBuilder command) throws Exception {
    Process demo = command.redirectErrorStream(true).start();
    String shown = new String(demo.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, demo.waitFor(), shown);
    return shown;
  }

  private static void assertInOrder(String shown, String... parts) {
    int from = 0;
    for (String part : parts) {
      int at = shown.indexOf(part, from);
      assertTrue(at >= 0, "no '" + part + "' where it belongs:\n" + shown);
      from = at + part.length();
    }
  }

  @Test
  @Timeout(value = 90, unit = TimeUnit.SECONDS)
  void shouldExitCleanlyAndDeleteTemporaryFilesOnSigterm(@TempDir Path temporary) throws Exception {
    var command = new ArrayList<>(ServerProcess.command("demo", "--rounds", "100000"));
    command.add(1, "-Djava.io.tmpdir=" + temporary);
    Process demo = new ProcessBuilder(command).redirectErrorStream(true).start();
    var shown = new StringBuilder();
    try (var lines = demo.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        shown.append(line).append('\n');
        if (line.contains("starting 4 workers")) {
          // Not SIGINT, which a build in the background inherits as ignored.
          new ProcessBuilder("kill", "-TERM", "" + demo.pid()).start().waitFor();
        }
      }
    }

    assertEquals(128 + 15, demo.waitFor(), shown::toString);
    try (var left = Files.list(temporary)) {
      assertEquals(List.of(), left.toList(), shown::toString);
    }
    assertFalse(shown.toString().contains("\tat "), shown::toString);
    assertFalse(shown.toString().contains("holdfast:"), shown::toString);
  }
}
