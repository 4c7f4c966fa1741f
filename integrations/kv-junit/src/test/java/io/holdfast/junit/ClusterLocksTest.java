package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;

@HoldfastTest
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
