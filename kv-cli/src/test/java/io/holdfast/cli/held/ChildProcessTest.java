package io.holdfast.cli.held;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.kv.FencingToken;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker without the token in its environment ignores SIGTERM, which kills its parent. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class ChildProcessTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKillADescendantOrphanedByTheTerminationSignal(
      boolean secondCaller, @TempDir Path folder) throws Exception {
    Path pid = Files.createFile(folder.resolve("pid"));
    Path script =
        Files.writeString(folder.resolve("worker"), "trap '' TERM; echo $$ >\"$1\"; exec sleep 50");
    var child =
        ChildProcess.start(
            List.of(
                "sh", "-c", "env -i sh \"$0\" \"$1\" & wait", script.toString(), pid.toString()),
            "HOLDFAST_LOCK",
            "test",
            new FencingToken(ProcessHandle.current().pid(), 1),
            Duration.ofSeconds(1));
    Eventually.until(Duration.ofSeconds(30), "the worker starts", () -> Files.size(pid) > 0);
    var worker = ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    var hook = new Thread(() -> child.terminate(Duration.ofHours(1)));
    try {
      if (secondCaller) {
        hook.start();
        child.waitFor();
      }
      child.terminate(Duration.ofMillis(200));

      // Unlike isAlive(), this also holds for a process that has not been reaped yet.
      assertEquals(Optional.empty(), worker.info().command());
    } finally {
      worker.destroyForcibly();
      hook.join();
    }
  }

  /** Repeated, because the fork has to fall between the listing of processes and their check. */
  @RepeatedTest(30)
  @Tag("extended")
  void shouldKillAProcessThatTheCleanupStartsAsItExits(
      RepetitionInfo repetition, @TempDir Path folder) throws Exception {
    Path pid = folder.resolve("pid");

    var child =
        ChildProcess.start(
            List.of(
                "sh",
                "-c",
                "trap 'sleep 0.0%d; sleep 50 & echo $! >\"$0\"; exit' TERM; : >\"$0\"; sleep 50 & wait"
                    .formatted(30 + repetition.getCurrentRepetition()),
                pid.toString()),
            "HOLDFAST_LOCK",
            "test",
            new FencingToken(ProcessHandle.current().pid(), 2),
            Duration.ofSeconds(1));
    Eventually.until(Duration.ofSeconds(30), "the trap is set", () -> Files.exists(pid));

    child.stop(Duration.ofMillis(150));

    boolean leaked = child.hasProcesses();
    child.terminate(Duration.ZERO);
    assertFalse(leaked);
  }
}
