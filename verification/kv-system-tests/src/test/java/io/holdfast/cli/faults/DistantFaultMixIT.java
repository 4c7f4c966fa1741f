package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** {@link FaultMixIT} between nodes that are so far apart that batches overlap. */
@Tag("G1")
@Tag("G2")
@Tag("soak")
class DistantFaultMixIT {
  private static final int ONE_WAY_MILLIS = 10;
  private static final List<Fault> SHORT =
      List.of(
          Fault.TRANSFER,
          Fault.KILL_LEADER,
          Fault.PAUSE_LEADER,
          Fault.ISOLATE_LEADER,
          Fault.CUTS,
          Fault.THIN_SNAPSHOT);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory = Path.of("");

  @Test
  void shouldViolateNoGuaranteeWhileBatchesOverlap() throws Exception {
    FaultMixIT.play(directory, SHORT, ONE_WAY_MILLIS);

    Overlaps overlaps = Overlaps.loggedIn(directory);
    System.out.println(overlaps);
    assertTrue(overlaps.exceed(new Overlaps(0)), overlaps::toString);
  }
}
