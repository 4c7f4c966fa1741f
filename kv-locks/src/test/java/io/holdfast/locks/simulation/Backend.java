package io.holdfast.locks.simulation;

import io.holdfast.kv.Capabilities.TtlPrecision;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.simulation.SimulatedClient;

/** The kind of server that locks are on. */
enum Backend {
  HOLDFAST {
    @Override
    KeyValueStore store(SimulatedClient client) {
      return client.store();
    }
  },

  /** A NATS server that does not report expiry. */
  NATS_2_9 {
    @Override
    KeyValueStore store(SimulatedClient client) {
      return client.plainStore(TtlPrecision.NONE);
    }
  },

  NATS_2_11 {
    @Override
    KeyValueStore store(SimulatedClient client) {
      return client.plainStore(TtlPrecision.SECONDS);
    }
  };

  abstract KeyValueStore store(SimulatedClient client);

  /** Whether each lock is its own lease, and the order of waiters is not guaranteed. */
  boolean plain() {
    return this != HOLDFAST;
  }
}
