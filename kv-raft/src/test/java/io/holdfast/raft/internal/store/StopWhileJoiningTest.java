package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.testkit.OwnAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node of a cluster whose disk fails while it joins its group. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class StopWhileJoiningTest {
  private final StorageFaultException hung = new StorageFaultException("the disk hangs");

  /** As long as it stayed in its group it could be elected, and refuse every write. */
  @Test
  void shouldFailToOpenAndReleaseResourcesWhenStoppedWhileJoining(@TempDir Path folder)
      throws Exception {
    var address = OwnAddress.choose().free(1).get(0);
    var cluster = ClusterOptions.of("n1", Map.of("n1", address));
    ConsensusGroup.Opener failing =
        (settings, storage, link, background, replica) -> {
          var group = EngineGroup.open(settings, storage, link, background, replica);
          replica.stopped(hung);
          return group;
        };

    var first = DurableStoreOptions.at(folder).cluster(cluster.begin()).build();
    var refused =
        assertThrows(UnavailableException.class, () -> DurableStore.open(first, failing).close());

    assertSame(hung, refused.getCause());
    // The engine rejects two nodes with one address, so this shows that the first has left.
    try (var store = DurableStore.open(DurableStoreOptions.at(folder).cluster(cluster).build())) {
      var bucket = once(() -> store.createBucket(BucketConfig.of("b")));
      assertEquals(1, bucket.put("key", "value"));
    }
  }
}
