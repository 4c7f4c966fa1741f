package io.holdfast.junit.internal;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.util.concurrent.Executor;

/** One process's connection to the {@link SharedLog}. Thread-safe. */
public final class ProcessStore {
  private final FaultInjectingLog faults;
  private final LocalStore store;

  ProcessStore(FaultInjectingLog faults, LocalStore store) {
    this.faults = faults;
    this.store = store;
  }

  public FaultInjectingLog faults() {
    return faults;
  }

  public KeyValueStore store() {
    return store;
  }

  /** Serves the store on a port of the loopback address, or on any if {@code port} is 0. */
  public NatsServer serve(Executor threads, int port) {
    ServerOptions options = ServerOptions.builder().port(port).build();
    return NatsServer.start(
        options, store, new ExtensionService(store, threads, options.maxPayload()));
  }
}
