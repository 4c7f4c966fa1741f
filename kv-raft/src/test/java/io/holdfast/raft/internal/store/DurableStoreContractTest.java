package io.holdfast.raft.internal.store;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.simulation.contract.KeyValueStoreContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class DurableStoreContractTest extends KeyValueStoreContract {
  private final Path folder;

  DurableStoreContractTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Override
  protected KeyValueStore openStore() {
    return DurableStore.open(DurableStoreOptions.at(folder).build());
  }
}
