package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code ./holdfast lock NAME -- COMMAND} as people run it: from shells, through the launcher. */
@Tag("G28")
@Tag("G29")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class LockCommandIT {
  private static final Path LAUNCHER = Path.of("../..", "holdfast").toAbsolutePath().normalize();

  /** One for all tests, each of which has locks of its own names and leaves the server running. */
  private static ServerProcess server;

  @TempDir Path directory;
  private final List<Process> started = new ArrayList<>();

  @BeforeAll
  static void startServer(@TempDir Path data) throws IOException {
    server = ServerProcess.start(data.resolve("data"), 0);
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
  }

  @AfterEach
  void endCommands() throws Exception {
    server.resume(); // A failed test may have left it paused.
    for (Process process : started) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void shouldRunCompetingCommandsOneAtATimeWithIncreasingFencingTokens() throws Exception {
    Path log = directory.resolve("log");
    String command =
        "echo begin $HOLDFAST_FENCING_TOKEN >>"
            + log
            + "; sleep 0.3; echo end $HOLDFAST_FENCING_TOKEN >>"
            + log;
    List<Process> shells = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      shells.add(lock("deploy", "--ttl", "5s", "--", "sh", "-c", command));
    }
    for (Process shell : shells) {
      assertEquals(0, shell.waitFor(), () -> errors(shell));
    }

    List<String> lines = Files.readAllLines(log);
    assertEquals(6, lines.size(), lines::toString);
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i < 6; i += 2) {
      String token = lines.get(i).substring("begin ".length());
      assertEquals("end " + token, lines.get(i + 1), "two commands ran at once: " + lines);
      tokens.add(token);
    }
    assertEquals(tokens.stream().sorted().distinct().toList(), tokens, "tokens do not grow");
  }

  @Test
  void shouldStopTheCommandBeforeTheLockExpiresIfTheServerIsUnreachable() throws Exception {
    // Reported for another library: a command overlaps its successor for 90 s.
    // https://github.com/hashicorp/consul/issues/9788
    Path beats = directory.resolve("beats");
    Path other = directory.resolve("other");
    String beat = "trap '' TERM; echo up; while :; do date +%s%N >>" + beats + "; sleep 0.02; done";
    Process first = lock("unreachable", "--ttl", "2s", "--", "sh", "-c", beat);
    assertEquals("up", firstLine(first), () -> errors(first));
    Process second = lock("unreachable", "--", "sh", "-c", "date +%s%N >" + other);
    Eventually.until(
        Duration.ofSeconds(30), "a waiter", () -> errors(second).contains("waiting for lock"));

    server.pause();
    assertEquals(ExitCode.LOST, first.waitFor(), () -> errors(first));
    assertFalse(Files.exists(other), "another held the lock while the server could grant nothing");
    server.resume();
    assertEquals(0, second.waitFor(), () -> errors(second));

    List<String> lines = Files.readAllLines(beats);
    long lastBeat = Long.parseLong(lines.get(lines.size() - 1));
    long granted = Long.parseLong(Files.readString(other).strip());
    assertTrue(
        lastBeat < granted,
        "the command ran on until " + lastBeat + ", another held at " + granted);
  }

  @Test
  void shouldExitWithTheStatusOfTheCommand() throws Exception {
    assertEquals(42, lock("a", "--", "sh", "-c", "exit 42").waitFor());
    assertEquals(128 + 9, lock("a", "--", "sh", "-c", "kill -9 $$").waitFor());
  }

  @Test
  void shouldFailAndReportTheHolderWhenTheLockIsHeld() throws Exception {
    Process holder = lock("busy", "--", "sh", "-c", "echo $HOLDFAST_FENCING_TOKEN; exec sleep 60");
    String token = firstLine(holder);
    String named = "holds it with fencing token " + token;
    Process refused = lock("busy", "--try", "--", "true");
    Process waits = lock("busy", "--wait", "2s", "--conflict-exit-code", "75", "--", "true");

    assertEquals(ExitCode.REFUSED, refused.waitFor());
    assertTrue(errors(refused).contains(named), errors(refused));
    assertEquals(75, waits.waitFor());
    List<String> told = errors(waits).lines().toList();
    assertEquals(2, told.size(), told::toString);
    assertTrue(
        told.get(0).startsWith("holdfast: waiting for lock 'busy': ")
            && told.get(0).contains(named),
        told::toString);
  }

  @Test
  void shouldStopTheCommandAndReleaseTheLockOnSigterm() throws Exception {
    Process holder = lock("term", "--ttl", "60s", "--", "sh", "-c", "echo $$; exec sleep 60");
    long child = Long.parseLong(firstLine(holder));
    holder.destroy();

    assertEquals(128 + 15, holder.waitFor());
    assertFalse(runs(child), "the command still runs");
    assertFalse(errors(holder).contains("Exception"), errors(holder));
    assertEquals(0, lock("term", "--wait", "10s", "--", "true").waitFor());
  }

  /**
   * The child dies of TERM at once; its own child has no parent then and goes on to its next step.
   */
  @Test
  void shouldKillOrphanedDescendantsWhenTheLockIsLost() throws Exception {
    String orphan = "trap '' TERM; echo $$; while :; do sleep 0.05; done";
    Process holder =
        lock(
            "orphan",
            "--ttl",
            "2s",
            "--",
            "sh",
            "-c",
            "sh -c \"" + orphan.replace("$", "\\$") + "\"; true");
    long grandchild = Long.parseLong(firstLine(holder));
    server.pause();

    assertEquals(ExitCode.LOST, holder.waitFor(), () -> errors(holder));
    assertFalse(runs(grandchild), "an orphan still runs");
    server.resume();
  }

  /** The command dies of TERM at once, and what it has started needs a moment to end in order. */
  @Test
  void shouldReleaseTheLockOnSigtermOnlyAfterAllDescendantsExit() throws Exception {
    Path ended = directory.resolve("ended");
    String worker = "trap 'sleep 1; date +%s%N > " + ended + "; exit' TERM; echo up; ";
    Process holder =
        lock(
            "family",
            "--",
            "sh",
            "-c",
            "sh -c \"" + worker + "while :; do sleep 0.05; done\"; true");
    assertEquals("up", firstLine(holder), () -> errors(holder));
    Process next = lock("family", "--", "date", "+%s%N");

    holder.destroy();

    long begun = Long.parseLong(firstLine(next));
    assertTrue(Long.parseLong(Files.readString(ended).strip()) < begun, "both ran at once");
  }

  @Test
  void shouldReportALockLostWhileTheProcessWasPaused() throws Exception {
    Path go = directory.resolve("go");
    Process sleeper =
        lock(
            "slept",
            "--ttl",
            "2s",
            "--",
            "sh",
            "-c",
            "echo up; while [ ! -e " + go + " ]; do sleep 0.05; done");
    assertEquals("up", firstLine(sleeper), () -> errors(sleeper));
    signal("STOP", sleeper);
    assertEquals(0, lock("slept", "--wait", "20s", "--", "true").waitFor());
    Files.writeString(go, "");
    signal("CONT", sleeper);

    assertEquals(ExitCode.LOST, sleeper.waitFor(), () -> errors(sleeper));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "LC_ALL=C", "LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX"})
  void shouldPassArgumentsAndTheEnvironmentUnchangedWithoutALocale(String locale) throws Exception {
    Process shell =
        shell(
            """
            word=$(printf 'caf\\303\\251'); show='env | grep -E "^(LANG|LC_|HOLDFAST_JVM)" | sort'
            got=$(env %s "$0" lock "$word" -- sh -c "echo \\$HOLDFAST_LOCK \\$0 \\$1; $show" "$word" @pom.xml)
            echo "$got" >&2
            [ "$got" = "$(echo $word $word @pom.xml; env %s sh -c "$show")" ]
            """
                .formatted(locale, locale));

    assertEquals(0, shell.waitFor(), () -> errors(shell));
  }

  @Test
  void shouldRefuseUndecodableBytesButNotATypedReplacementCharacter() throws Exception {
    Process latin1 = shell("exec \"$0\" lock \"$(printf 'caf\\351')\" -- true");
    assertEquals(ExitCode.USAGE, latin1.waitFor(), () -> errors(latin1));
    assertTrue(errors(latin1).contains("locale 'C.UTF-8'"), errors(latin1));

    Process typed = shell("exec \"$0\" lock \"$(printf 'caf\\357\\277\\275')\" -- true");
    assertEquals(0, typed.waitFor(), () -> errors(typed));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect"})
  void shouldSignalOnceAndLetTheCleanupRunUntilTheStopTimeout(String command) throws Exception {
    // The shell exits at once, and leaves its worker to clean up and then to hang.
    Files.writeString(
        directory.resolve("worker"),
        "trap 'echo TERM >>log; sleep 0.2 && echo cleaned >>log' TERM; echo $$;"
            + " while :; do sleep 0.1; done");
    Process stopped =
        shell("exec \"$0\" " + command + " --stop-timeout 2s cleanup -- sh -c 'sh worker & wait'");
    long worker = Long.parseLong(firstLine(stopped));

    signal("TERM", stopped);

    stopped.waitFor();
    assertFalse(runs(worker));
    assertEquals(List.of("TERM", "cleaned"), Files.readAllLines(directory.resolve("log")));
    assertEquals(
        1,
        errors(stopped).lines().filter(line -> line.contains("2 s; sending SIGKILL")).count(),
        errors(stopped));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect"})
  void shouldNotWaitForTheStopTimeoutOnceTheLockIsLost(String command) throws Exception {
    String job = "'trap \"touch signalled\" TERM; echo $$; while :; do sleep 0.1; done'";
    Process stopped =
        shell("exec \"$0\" " + command + " --ttl 2s --stop-timeout 1h lost -- sh -c " + job);
    long worker = Long.parseLong(firstLine(stopped));
    signal("TERM", stopped);
    Eventually.until(
        Duration.ofSeconds(30), "the signal", () -> Files.exists(directory.resolve("signalled")));

    server.pause();

    Eventually.until(Duration.ofSeconds(30), "the command is killed", () -> !runs(worker));
  }

  @Test
  void shouldWaitForTheWorkersIfASignalToTheProcessGroupEndsTheCommandFirst() throws Exception {
    Files.writeString(
        directory.resolve("worker"), "trap '' TERM; echo $$; while :; do sleep 0.1; done");
    Process stopped =
        shell("exec setsid \"$0\" lock --stop-timeout 200ms group -- sh -c 'sh worker & wait'");
    long worker = Long.parseLong(firstLine(stopped));

    new ProcessBuilder("kill", "-TERM", "--", "-" + stopped.pid()).start().waitFor();

    // The next holder must find no worker.
    Process next =
        lock("group", "--", "sh", "-c", "! grep -qs '^State:.[^Z]' /proc/" + worker + "/status");
    assertEquals(0, next.waitFor(), () -> errors(next));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKillAnOrphanOfANestedLockOnlyIfItKeepsItsToken(boolean keeps) throws Exception {
    Files.writeString(directory.resolve("orphan"), "trap '' TERM; echo $$; exec sleep 50");
    String job =
        "'(env %s sh orphan &); sleep 50'".formatted(keeps ? "" : "-u HOLDFAST_FENCING_TOKEN");
    // The outer command kills the inner one before that kills the orphan.
    Process stopped =
        shell(
            "exec \"$0\" lock --stop-timeout 200ms outer -- \"$0\" lock --stop-timeout 1h inner -- sh -c "
                + job);
    var orphan = ProcessHandle.of(Long.parseLong(firstLine(stopped))).orElseThrow();
    try {
      signal("TERM", stopped);

      stopped.waitFor();
      assertEquals(!keeps, runs(orphan.pid()));
    } finally {
      orphan.destroyForcibly();
    }
  }

  @Test
  void shouldSpareADaemonThatAFinishedNestedLockStarted() throws Exception {
    Files.writeString(directory.resolve("start"), "sleep 50 >/dev/null & echo $! >pid");
    Files.writeString(
        directory.resolve("job"),
        "trap '\"$1\" lock inner -- sh start; exit' TERM; echo ready; sleep 50 & wait");
    Process stopped = shell("exec \"$0\" lock --stop-timeout 20s outer -- sh job \"$0\"");
    firstLine(stopped);

    signal("TERM", stopped);

    stopped.waitFor();
    long daemon = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
    assertTrue(runs(daemon), () -> errors(stopped));
    ProcessHandle.of(daemon).ifPresent(ProcessHandle::destroyForcibly);
  }

  @Test
  void shouldSignalWorkersThatStartWhileTheCommandIsBeingStopped() throws Exception {
    String job = "'echo $$; for i in $(seq 300); do sleep 60 & sleep 0.01; done; wait'";
    Process stopped = shell("exec \"$0\" lock --stop-timeout 10s burst -- sh -c " + job);
    firstLine(stopped);

    signal("TERM", stopped);

    stopped.waitFor();
    assertFalse(errors(stopped).matches("(?s).*(SIGKILL|was lost).*"), errors(stopped));
  }

  @Test
  void shouldSignalAProcessThatStartedAfterTheFirstSignalBeforeKillingIt() throws Exception {
    Files.writeString(
        directory.resolve("job"),
        "trap : TERM; sleep 50 & echo ready; wait; sleep 50; touch saved");
    Process stopped = shell("exec \"$0\" lock --stop-timeout 1s late -- sh job");
    firstLine(stopped);
    signal("TERM", stopped);
    stopped.waitFor();
    assertTrue(Files.exists(directory.resolve("saved")), () -> errors(stopped));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock", "elect"})
  void shouldLetTheCleanupFinishAfterCtrlC(String command) throws Exception {
    assertCleanupAfterCtrlC(
        command, "trap 'sleep 1 && touch cleaned; exit' INT; sleep 50 & echo $!; wait");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "trap '' INT; sleep 50 & echo $!; wait",
        "trap : INT; env --ignore-signal=INT sh -c 'echo $$; exec sleep 50'",
        "trap : INT; timeout 50 sh -c 'echo $$; exec sleep 50'"
      })
  void shouldSendSigtermAtOnceIfCtrlCDoesNotReachTheWork(String work) throws Exception {
    assertCleanupAfterCtrlC("lock", "trap ': >cleaned; exit' TERM; " + work);
  }

  private void assertCleanupAfterCtrlC(String command, String job) throws Exception {
    Files.writeString(directory.resolve("job"), job);
    Process terminal =
        shell(
            "H=\"$0\" exec env --default-signal=INT script -qec 'exec \"$H\" "
                + command
                + " --stop-timeout 1h typed -- sh job 2>log' /dev/null");
    long worker = Long.parseLong(firstLine(terminal).strip());
    terminal.getOutputStream().write(3);
    terminal.getOutputStream().flush();
    terminal.waitFor();
    assertTrue(Files.exists(directory.resolve("cleaned")));
    assertFalse(runs(worker));
  }

  @Test
  void shouldStopTheCommandAndItsOrphansIfHoldfastIsKilled() throws Exception {
    Process holder =
        lock(
            "killed",
            "--",
            "sh",
            "-c",
            "trap '' TERM; echo $$ $(sleep 50 >&2 & echo $!); sleep 50");
    String[] pids = firstLine(holder).split(" ", -1);

    holder.destroyForcibly();

    for (String pid : pids) {
      Eventually.until(Duration.ofSeconds(30), "the stop", () -> !runs(Long.parseLong(pid)));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lock lost touch ran --wait 5m",
        "lock lost touch -- ran",
        "lock lost touch ran --help",
        "lock lost ls",
        "elect lost touch ran --value x"
      })
  void shouldRefuseACommandThatWouldLoseAWord(String words) throws Exception {
    Process refused = shell("exec \"$0\" " + words);

    assertEquals(ExitCode.USAGE, refused.waitFor(), () -> errors(refused));
    assertTrue(errors(refused).contains("would lose arguments"), errors(refused));
    assertFalse(Files.exists(directory.resolve("ran")));
  }

  @Test
  void shouldRefuseAnUndecodableWordOfTheCommand() throws Exception {
    Process cut = shell("exec \"$0\" lock cut -- sh -c 'exit 42' \"$(printf 'f\\303')\"");
    assertEquals(ExitCode.USAGE, cut.waitFor(), () -> errors(cut));
    assertTrue(errors(cut).matches("(?s).*argument 7.*cut inside.*"), errors(cut));

    Process both = shell("w=$(printf 'f\\303'); exec \"$0\" elect --value $w cut -- echo $w");
    assertEquals(ExitCode.USAGE, both.waitFor(), () -> errors(both));
  }

  /** Runs a script without a locale, with the launcher as {@code $0}. */
  private Process shell(String script) throws IOException {
    Files.writeString(directory.resolve("pom.xml"), "not an argument");
    var builder =
        new ProcessBuilder("sh", "-c", script, LAUNCHER.toString())
            .directory(directory.toFile())
            .redirectError(directory.resolve("errors-" + started.size()).toFile());
    builder.environment().keySet().removeIf(name -> name.matches("LANG.*|LC_.*|HOLDFAST_JVM"));
    builder.environment().put("HOLDFAST_URL", server.url());
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /**
   * Whether a process still executes; one that has ended and was not yet collected by its parent
   * does not.
   */
  private static boolean runs(long pid) throws IOException {
    Path stat = Path.of("/proc", Long.toString(pid), "stat");
    try {
      String fields = Files.readString(stat);
      return fields.charAt(fields.lastIndexOf(')') + 2) != 'Z';
    } catch (IOException e) {
      // A process that ends after the file was opened fails the read with another error.
      if (ProcessHandle.of(pid).isPresent()) {
        throw e;
      }
      return false;
    }
  }

  private static void signal(String name, Process process)
      throws IOException, InterruptedException {
    assertEquals(
        0, new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor());
  }

  @Test
  void shouldKeepTheLockForItsMinimumTimeAfterTheCommandHasEnded() throws Exception {
    Process first = lock("nightly", "--try", "--at-least", "10m", "--", "echo", "ran");
    assertEquals("ran", firstLine(first));
    assertEquals(0, first.waitFor(), () -> errors(first));

    Process second = lock("nightly", "--try", "--at-least", "10m", "--", "echo", "ran");
    assertEquals(ExitCode.REFUSED, second.waitFor(), () -> errors(second));
    assertTrue(errors(second).contains("minimum hold time"), errors(second));
  }

  private Process lock(String name, String... rest) throws IOException {
    var command = new ArrayList<String>();
    command.addAll(List.of(LAUNCHER.toString(), "lock", "--url", server.url(), name));
    command.addAll(List.of(rest));
    Process process =
        new ProcessBuilder(command)
            .redirectError(directory.resolve("errors-" + started.size()).toFile())
            .start();
    started.add(process);
    return process;
  }

  private String errors(Process process) {
    try {
      return Files.readString(directory.resolve("errors-" + started.indexOf(process)));
    } catch (IOException e) {
      return "no standard error: " + e;
    }
  }

  /** The first line that the command printed; null when it ended without one. */
  private static String firstLine(Process process) throws IOException {
    return String.valueOf(new BufferedReader(process.inputReader()).readLine());
  }
}
