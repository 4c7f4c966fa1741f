package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class RunbookTextTest {
  /** The cluster's check can pass before a joining node serves clients. */
  @Test
  void shouldWaitForReadinessAfterARestore() throws IOException {
    String runbook = Files.readString(Pages.ROOT.resolve("docs/operations/runbook.md"));
    int start = runbook.indexOf("## Restore\n");
    String steps = runbook.substring(start, runbook.indexOf("\n##", start));

    assertTrue(steps.contains("/readyz"), steps);
  }
}
