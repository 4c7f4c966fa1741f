package io.holdfast.config;

import io.holdfast.kv.KeyValueStore;

/** Connects to a store: {@code () -> RemoteStore.connect(options)}. */
@FunctionalInterface
public interface StoreConnector {
  /**
   * Opens a new connection. May block.
   *
   * @return the store, which the caller must close
   * @throws io.holdfast.kv.HoldfastException if the connection fails
   * @throws InterruptedException if interrupted while waiting
   */
  KeyValueStore connect() throws InterruptedException;
}
