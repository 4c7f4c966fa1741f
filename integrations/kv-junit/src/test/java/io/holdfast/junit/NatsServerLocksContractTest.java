package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.simulation.support.NatsServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lock contract on {@code nats-server}, if it is installed. */
@Tag("extended")
class NatsServerLocksContractTest extends LocksContract {
  private final NatsServerProcess server;
  private final KeyValueStore store;

  NatsServerLocksContractTest(@TempDir Path folder) throws IOException, InterruptedException {
    server = NatsServerProcess.startOrSkip(folder);
    store = RemoteStore.connect(RemoteOptions.to(server.url()).build());
  }

  @Override
  KeyValueStore store() {
    return store;
  }

  @AfterAll
  void close() {
    store.close();
    server.close();
  }
}
