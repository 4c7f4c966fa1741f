package io.holdfast.simulation.support;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.contract.KeyValueStoreContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Tag("extended")
class InMemoryStoreTest extends KeyValueStoreContract {
  @Override
  protected KeyValueStore openStore() {
    return InMemoryStore.open();
  }
}
