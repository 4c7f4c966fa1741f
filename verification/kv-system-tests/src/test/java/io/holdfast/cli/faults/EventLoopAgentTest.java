package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testkit.Eventually;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
@Timeout(60)
class EventLoopAgentTest {
  @Test
  void shouldReportAWriteOnAnEventLoopButNotOnAWorker(@TempDir Path folder) throws Exception {
    try (var recording = EventLoopAgent.recording(folder)) {
      recording.startAsync();

      write("holdfast-peers-node-1-work-3-1", folder.resolve("worker"));
      write("holdfast-peers-node-1-2-1", folder.resolve("loop"));

      Eventually.until(
          Duration.ofSeconds(30), "a finding", () -> !EventLoopAgent.findings(folder).isEmpty());
    }
    List<String> findings = EventLoopAgent.findings(folder);
    assertEquals(1, findings.size(), findings::toString);
    assertTrue(
        findings.get(0).contains("FileWrite of " + folder.resolve("loop")), findings::toString);
  }

  private static void write(String thread, Path file) throws Exception {
    var task =
        new FutureTask<>(() -> {
          try (var out = new FileOutputStream(file.toFile())) {
            out.write(1);
          }
          return file;
        });
    new Thread(task, thread).start();
    task.get();
  }
}
