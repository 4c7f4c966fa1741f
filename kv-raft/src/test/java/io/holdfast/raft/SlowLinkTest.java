package io.holdfast.raft;

import static io.holdfast.raft.LinkedGroup.LONG_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.LinkedGroup.Asked;
import java.io.IOException;
import java.io.UncheckedIOException;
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

/** Entries that take many heartbeats, and longer than an election, on their way to each node. */
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("extended")
class SlowLinkTest {
  private static final int BYTES_PER_SECOND = 10_000_000;
  private static final String LARGE = "x".repeat(10_000_000);

  private final List<ThrottlingProxy> ways = new ArrayList<>();
  private final LinkedGroup group;

  SlowLinkTest(@TempDir Path folder) {
    this.group = new LinkedGroup(folder, this::slowly);
  }

  private InetSocketAddress slowly(InetSocketAddress to) {
    try {
      var way = new ThrottlingProxy(to, BYTES_PER_SECOND);
      ways.add(way);
      return way.address();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void stop() {
    group.close();
    ways.forEach(ThrottlingProxy::close);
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
