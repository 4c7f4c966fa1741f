package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import org.junit.jupiter.api.Tag;

@HoldfastTest
@Tag("extended")
class ClusterLocksTest extends LocksContract {
  private final KeyValueStore store;

  ClusterLocksTest(HoldfastCluster cluster) throws InterruptedException {
    store = cluster.store();
  }

  @Override
  KeyValueStore store() {
    return store;
  }
}
