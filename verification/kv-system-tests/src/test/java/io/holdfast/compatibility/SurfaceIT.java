package io.holdfast.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The current build still offers everything recorded from the releases. */
@Tag("compatibility")
class SurfaceIT {
  @TempDir Path directory;

  @Test
  void shouldPreserveEveryPublicNameOfEarlierReleases() throws Exception {
    Path found = directory.resolve("surface.txt");
    Path log = directory.resolve("surface.log");
    Process probe =
        Build.CURRENT.start(Surface.class, List.of(directory.toString(), found.toString()), log);
    try {
      assertTrue(probe.waitFor(10, TimeUnit.MINUTES), "the probe hangs; see " + log);
      assertEquals(0, probe.exitValue(), Files.readString(log));
    } finally {
      probe.descendants().forEach(ProcessHandle::destroyForcibly);
      probe.destroyForcibly();
    }

    var missing =
        new TreeSet<>(Files.readAllLines(Path.of(System.getProperty("holdfast.surface"))));
    assertFalse(missing.isEmpty(), "the recorded list is empty");
    Files.readAllLines(found).forEach(missing::remove);
    assertTrue(
        missing.isEmpty(),
        "removed or changed since a release; restore:\n" + String.join("\n", missing));
  }
}
