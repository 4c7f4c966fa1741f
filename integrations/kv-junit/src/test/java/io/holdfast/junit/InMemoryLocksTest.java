package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class InMemoryLocksTest extends LocksContract {
  private final KeyValueStore store = InMemoryStore.open();

  @Override
  KeyValueStore store() {
    return store;
  }

  @AfterAll
  void close() {
    store.close();
  }
}
