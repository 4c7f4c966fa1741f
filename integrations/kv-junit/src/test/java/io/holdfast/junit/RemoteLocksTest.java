package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class RemoteLocksTest extends LocksContract {
  private final HoldfastNode node = HoldfastNode.builder().memory().listen(0).start();
  private final KeyValueStore store;

  RemoteLocksTest() throws InterruptedException {
    store = RemoteStore.connect(RemoteOptions.to(node.url().orElseThrow()).build());
  }

  @Override
  KeyValueStore store() {
    return store;
  }

  @AfterAll
  void close() {
    store.close();
    node.close();
  }
}
