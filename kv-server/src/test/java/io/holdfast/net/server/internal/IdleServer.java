package io.holdfast.net.server.internal;

import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.net.server.ServerOptions;

/** A server in a process of its own that takes any number of clients, until its input ends. */
final class IdleServer {
  private IdleServer() {}

  public static void main(String[] arguments) throws Exception {
    var options =
        ServerOptions.builder()
            .port(0)
            .maxConnections(Integer.MAX_VALUE)
            .maxPerAddress(Integer.MAX_VALUE)
            .build();
    try (LocalStore store = MemoryStore.open();
        var server = NatsServer.start(options, store)) {
      System.out.println(server.address().getPort());
      while (System.in.read() >= 0) {
        // The parent process sends no input.
      }
    }
  }
}
