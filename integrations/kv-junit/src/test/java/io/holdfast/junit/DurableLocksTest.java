package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.node.HoldfastNode;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DurableLocksTest extends LocksContract {
  private final HoldfastNode node;

  DurableLocksTest(@TempDir Path folder) {
    node = HoldfastNode.builder().data(folder).start();
  }

  @Override
  KeyValueStore store() {
    return node.store();
  }

  @AfterAll
  void close() {
    node.close();
  }
}
