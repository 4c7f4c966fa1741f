package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("G33")
@Tag("extended")
class SlowElectionTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  @TempDir Path folder = Path.of("");
  private volatile boolean slow;

  /** Each vote is stored with a rename, and a voter stores the new term first. */
  private Disk disk() {
    return new ForwardingDisk(Disk.real()) {
      @Override
      public void rename(Path from, Path to) throws IOException {
        if (slow && to.endsWith("vote")) {
          Eventually.pass(ELECTION_TIMEOUT);
        }
        super.rename(from, to);
      }
    };
  }

  @Test
  void shouldElectALeaderWhenVotingTakesLongerThanTheElectionTimeout() throws Exception {
    try (var nodes = new TestCluster(folder, 3, ELECTION_TIMEOUT)) {
      nodes.begin(options -> options.disk(disk()));
      nodes.createBucket("B");
      int leader = nodes.leader();
      var bucket = TestCluster.once(() -> nodes.store(1 + leader % 3).bucket("B"));

      slow = true;
      nodes.stop(leader);

      assertNotEquals(-1, TestCluster.putOrFind(bucket, "k", "v"));
    }
  }
}
