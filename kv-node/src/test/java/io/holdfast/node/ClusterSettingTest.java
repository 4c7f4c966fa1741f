package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterSettingTest {
  private static final Map<String, InetSocketAddress> ONE =
      Map.of("n1", InetSocketAddress.createUnresolved("127.0.0.1", 6222));

  private static ClusterSetting with(@Nullable Duration electionTimeout) {
    return Objects.requireNonNull(ClusterSetting.of("n1", ONE, false, null, null, electionTimeout));
  }

  @Test
  void shouldTakeTheElectionTimeoutThatIsAskedFor() {
    assertEquals(Duration.ofMillis(1500), with(null).options().electionTimeout());
    assertEquals(Duration.ofSeconds(2), with(Duration.ofSeconds(2)).options().electionTimeout());
  }

  @Test
  void shouldRefuseAnElectionTimeoutOutOfRangeOrForNobody() {
    var brief = assertThrows(InvalidArgumentException.class, () -> with(Duration.ofMillis(99)));
    var nobody =
        assertThrows(
            InvalidArgumentException.class,
            () -> ClusterSetting.of(null, Map.of(), false, null, null, Duration.ofSeconds(1)));

    assertTrue(
        String.valueOf(brief.getMessage()).contains("between 100 ms and 1 min"),
        brief.getMessage());
    assertTrue(
        String.valueOf(nobody.getMessage()).contains("without a cluster"), nobody.getMessage());
    assertThrows(InvalidArgumentException.class, () -> with(Duration.ofSeconds(61)));
  }
}
