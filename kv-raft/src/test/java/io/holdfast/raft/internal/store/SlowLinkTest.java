package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.LinkedGroup.LONG_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.store.LinkedGroup.Asked;
import io.holdfast.simulation.support.FaultProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests entries that take longer than an election timeout to reach a node. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class SlowLinkTest {
  private static final int BYTES_PER_SECOND = 10_000_000;
  private static final String LARGE = "x".repeat(10_000_000);

  private final List<FaultProxy> proxies = new ArrayList<>();
  private final LinkedGroup group;

  SlowLinkTest(@TempDir Path folder) {
    this.group = new LinkedGroup(folder, this::throttled);
  }

  private InetSocketAddress throttled(InetSocketAddress to) {
    var proxy = new FaultProxy(to);
    proxy.throttle(BYTES_PER_SECOND);
    proxies.add(proxy);
    return proxy.address();
  }

  @AfterEach
  void stop() {
    group.close();
    proxies.forEach(FaultProxy::close);
  }

  @Test
  void shouldKeepItsLeaderWhileLargeEntriesAreInFlight() throws Exception {
    var leading = group.leader();
    LinkedGroup.write(leading, 0, 5);
    long began = System.nanoTime();

    var large = new ArrayList<Asked>();
    for (int i = 0; i < 3; i++) {
      var asked = new Asked();
      leading.node().propose(leading.term(), LARGE, asked);
      large.add(asked);
    }
    for (Asked each : large) {
      assertEquals("committed", each.end.get(LONG_SECONDS, TimeUnit.SECONDS));
    }
    long took = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    LinkedGroup.write(leading, 5, 5);

    assertTrue(group.keptItsLeader(), "somebody else led");
    assertTrue(took > 2000, () -> "the way was not slow: " + took + " ms");
  }
}
