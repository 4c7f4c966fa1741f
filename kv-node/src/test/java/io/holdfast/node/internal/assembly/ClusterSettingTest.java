package io.holdfast.node.internal.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterSettingTest {
  private static final Map<String, InetSocketAddress> ONE =
      Map.of("n1", InetSocketAddress.createUnresolved("127.0.0.1", 6222));

  private static ClusterSetting with(@Nullable Duration electionTimeout) {
    return Objects.requireNonNull(ClusterSetting.of("n1", ONE, false, null, null, electionTimeout));
  }

  @Test
  void shouldUseTheConfiguredOrDefaultElectionTimeout() {
    assertEquals(Duration.ofMillis(1500), with(null).options().electionTimeout());
    assertEquals(Duration.ofSeconds(2), with(Duration.ofSeconds(2)).options().electionTimeout());
  }

  @Test
  void shouldWaitUntilTheNodesHostNameResolvesToThisMachine() throws Exception {
    var previousPod = InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 1}); // RFC 5737
    var answers =
        new ArrayDeque<>(
            List.of(
                Optional.<InetAddress>empty(),
                Optional.of(previousPod),
                Optional.of(InetAddress.getLoopbackAddress())));

    named().awaitOwnName(Duration.ofMinutes(1), host -> answers.remove());

    assertEquals(List.of(), List.copyOf(answers));
  }

  /** A usage error would tell systemd never to start the node again. */
  @Test
  void shouldReportAnUnresolvedNameAsUnavailable() {
    assertThrows(
        UnavailableException.class,
        () -> named().awaitOwnName(Duration.ZERO, host -> Optional.empty()));
  }

  private static ClusterSetting named() {
    var nodes = Map.of("n1", InetSocketAddress.createUnresolved("n1.test", 6222));
    return Objects.requireNonNull(ClusterSetting.of("n1", nodes, false, null, null, null));
  }

  @Test
  void shouldRejectAnElectionTimeoutThatIsOutOfRangeOrSetWithoutACluster() {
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
