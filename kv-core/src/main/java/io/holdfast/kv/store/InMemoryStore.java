package io.holdfast.kv.store;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;

/** Opens non-persistent, in-process stores for tests and experiments. */
public final class InMemoryStore {
  private InMemoryStore() {}

  /**
   * Opens a store with its own callback threads.
   *
   * @return the store, which stops those threads when closed
   */
  public static KeyValueStore open() {
    return MemoryStore.open();
  }

  /**
   * Opens a store on an existing scheduler.
   *
   * @param scheduler supplies time and callback threads; the caller remains responsible for closing
   *     it
   * @return the store
   */
  public static KeyValueStore open(Scheduler scheduler) {
    return MemoryStore.open(scheduler);
  }

  /**
   * Opens a store that publishes request, size and watch metrics.
   *
   * @param scheduler supplies time and callback threads; the caller remains responsible for closing
   *     it
   * @param meters the registry, or null to disable metrics
   * @return the store
   */
  public static KeyValueStore open(Scheduler scheduler, @Nullable MeterRegistry meters) {
    return MemoryStore.open(scheduler, meters, failure -> {});
  }
}
