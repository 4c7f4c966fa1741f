package io.holdfast.raft.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OtherClustersTest {
  private final VirtualScheduler time = new VirtualScheduler(1);
  private final OtherClusters others = new OtherClusters(time.clock());

  @Test
  void shouldEndAReportTenSecondsAfterTheLastContact() {
    others.met("n2");
    time.advance(Duration.ofSeconds(9));
    others.met("n2");
    time.advance(Duration.ofSeconds(9));
    assertEquals(List.of("n2"), others.recent());
    time.advance(Duration.ofSeconds(1));
    assertEquals(List.of(), others.recent());
  }
}
