package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.simulation.support.FaultProxy;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a failure in one episode of the fault mix is not reported again in later ones. */
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("extended")
class FaultClusterIT {
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path directory = Path.of("");

  @Test
  void shouldUndoRemainingFaultsAndReportNodesThatWereDown() throws Exception {
    try (var cluster = FaultCluster.start(directory)) {
      Eventually.until(LONG, "a whole cluster", () -> cluster.trouble().isEmpty());
      cluster.node(1).kill();
      cluster.node(2).pause();
      cluster.net().links().forEach(FaultProxy::hold);

      List<String> wrong = cluster.restore();

      assertEquals(List.of("n1 was down, ended with 137"), wrong);
      Eventually.until(LONG, "a whole cluster again", () -> cluster.trouble().isEmpty());
      assertEquals(List.of(), cluster.restore());
    }
  }
}
