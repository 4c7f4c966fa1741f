package io.holdfast.schedule;

import io.holdfast.schedule.internal.model.RunningWork;
import java.util.concurrent.CompletableFuture;

/**
 * Work that never ends by itself, and keeps no thread.
 *
 * @param obedient whether it returns when it is interrupted
 */
record EndlessWork(boolean obedient, CompletableFuture<Void> ended) implements RunningWork {
  EndlessWork(boolean obedient) {
    this(obedient, new CompletableFuture<>());
  }

  @Override
  public void interrupt() {
    if (obedient) {
      ended.complete(null);
    }
  }
}
