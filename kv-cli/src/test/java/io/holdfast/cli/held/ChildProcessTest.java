package io.holdfast.cli.held;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.FencingToken;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            new FencingToken(ProcessHandle.current().pid(), 1));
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
}
