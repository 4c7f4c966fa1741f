package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The disk of one node of three is full, while the others have room. */
@Tag("G15")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class FullLeaderTest {
  private static final int NODES = 3;
  private static final Bytes VALUE = Bytes.wrap(new byte[1 << 19]);

  /** Enough writes to start another log segment, which is when a full disk is detected. */
  private static final int VALUES_A_SEGMENT = LogOptions.SEGMENT_BYTES / VALUE.length() + 1;

  private final List<FaultyDisk> disks = new ArrayList<>();

  @Test
  void shouldTransferLeadershipToANodeWithSpace(@TempDir Path folder) throws Exception {
    try (var cluster = new TestCluster(folder, NODES)) {
      for (int number = 1; number <= NODES; number++) {
        var disk = FaultyDisk.withCapacity(Long.MAX_VALUE);
        disks.add(disk);
        cluster.begin(number, options -> options.disk(disk).fsync(Fsync.RELAXED));
      }
      TestCluster.once(() -> cluster.store(1).createBucket(BucketConfig.of("data")));
      int full = cluster.leader();
      // The full node refuses its own clients under any leader, because it could not report their
      // outcomes.
      Bucket other = TestCluster.once(() -> cluster.store(full % NODES + 1).bucket("data"));
      FaultyDisk small = disks.get(full - 1);
      small.capacity(small.used());

      for (int i = 0; i < 2 * VALUES_A_SEGMENT; i++) {
        TestCluster.once(() -> other.put("key", VALUE));
      }

      assertNotEquals(full, cluster.leader());
      small.capacity(Long.MAX_VALUE);
      TestCluster.putOrFind(other, "after", "value");
      Bucket behind = cluster.store(full).bucket("data");
      Eventually.until(
          TestCluster.LONG,
          "the node that was full to have it",
          () -> TestCluster.once(() -> behind.get("after")).isPresent());
      assertEquals(VALUE, TestCluster.once(() -> behind.get("key")).orElseThrow().value());
    }
  }
}
