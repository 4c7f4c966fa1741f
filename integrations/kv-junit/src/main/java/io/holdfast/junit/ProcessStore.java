package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.LocalStore;
import io.holdfast.net.extension.ExtensionService;
import io.holdfast.net.server.NatsServer;
import io.holdfast.net.server.ServerOptions;
import java.util.concurrent.Executor;

/** One process's connection to the {@link SharedLog}. Thread-safe. */
final class ProcessStore {
  private final FaultInjectingLog faults;
  private final LocalStore store;

  ProcessStore(FaultInjectingLog faults, LocalStore store) {
    this.faults = faults;
    this.store = store;
  }

  FaultInjectingLog faults() {
    return faults;
  }

  KeyValueStore store() {
    return store;
  }

  /** Serves the store on a port of the loopback address, or on any if {@code port} is 0. */
  NatsServer serve(Executor threads, int port) {
    ServerOptions options = ServerOptions.builder().port(port).build();
    return NatsServer.start(
        options, store, new ExtensionService(store, threads, options.maxPayload()));
  }
}
