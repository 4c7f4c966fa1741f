package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two of three nodes are started from old copies of their directories. */
@Tag("G7")
@Tag("extended")
@Timeout(120)
class RolledBackMajorityTest {
  @TempDir Path folder = Path.of("");

  @Test
  void shouldStopTheNodeWhoseHistoryConflicts() throws Exception {
    try (var cluster = new TestCluster(folder, 3).begin(options -> options)) {
      once(() -> cluster.store(1).createBucket(BucketConfig.of("B")));
      List.of(1, 2, 3).forEach(cluster::stop);
      for (int node : List.of(2, 3)) {
        RecoveryTest.copy(cluster.directory(node), folder.resolve("copy" + node));
      }
      List.of(1, 2, 3).forEach(node -> cluster.open(node, options -> options));
      TestCluster.putOrFind(once(() -> cluster.store(1).bucket("B")), "colour", "before");
      List.of(1, 2, 3).forEach(cluster::stop);
      for (int node : List.of(2, 3)) {
        cluster.open(
            "n" + node,
            folder.resolve("copy" + node),
            ClusterOptions.of("n" + node, cluster.addresses()),
            options -> options);
      }
      Bucket bucket = once(() -> cluster.store(2).bucket("B"));
      TestCluster.putOrFind(bucket, "colour", "after");

      String end =
          TestCluster.endOf(() -> {
            cluster.open(1, options -> options);
            return cluster.store(1);
          });

      assertTrue(end.contains("history conflicts") && end.contains("holdfast recover"), end);
      assertEquals("after", once(() -> bucket.get("colour")).orElseThrow().value().utf8());
    }
  }
}
