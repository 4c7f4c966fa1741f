package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.table.StoreView;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * Observes store requests for metrics. Methods run on the request path, so they must be thread-safe
 * and fast, and must not throw.
 */
interface StoreListener {
  /** A listener that does nothing. */
  StoreListener NONE = new StoreListener() {};

  /** Returns a start timestamp to pass to the other methods. */
  default long begin() {
    return 0;
  }

  /** Records a write when {@code answer} completes. */
  default void wrote(Command command, long startNanos, CompletableFuture<?> answer) {}

  /** Records a read when {@code answer} completes. */
  default void read(RequestKind kind, long startNanos, CompletableFuture<?> answer) {}

  /**
   * Records a read that completed synchronously.
   *
   * @param answered false if the bucket does not exist
   */
  default void readInline(RequestKind kind, long startNanos, boolean answered) {}

  /** Called when the store opens, with a live view of its {@code watches}. */
  default void opened(StoreView view, Collection<WatchDispatcher> watches) {}

  /** Called when a watch resynchronizes after compaction. */
  default void resynced() {}

  default void closed() {}
}
