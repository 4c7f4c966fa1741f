package io.holdfast.locks;

import io.holdfast.locks.internal.hold.CallerTransactions;
import io.holdfast.locks.internal.hold.DeferredRelease;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.ReleasedLocks;
import java.util.List;
import java.util.function.Supplier;

/** A reactive transaction that keeps a hold, and never ends. */
final class Pipeline {
  private record Caller(ReleasedLocks released, List<?> ofThread) {}

  private static final ScopedValue<Caller> CALLER = ScopedValue.newInstance();

  static {
    DeferredRelease.install(
        new CallerTransactions() {
          @Override
          public ReleasedLocks released() {
            return CALLER.isBound() ? CALLER.get().released() : null;
          }

          @Override
          public List<?> ofThread() {
            return CALLER.isBound() ? CALLER.get().ofThread() : List.of();
          }

          @Override
          public void keep(DeferredRelease release) {
            ofThread().forEach(transaction -> release.addKeeper(transaction, released()));
          }
        });
  }

  private final ReleasedLocks released = new ReleasedLocks();

  Pipeline(HeldLock kept) {
    kept.deferred().addKeeper(this, released);
  }

  /** Runs a step of the pipeline within the given transactions of this thread. */
  <T> T call(List<?> ofThread, Supplier<T> step) {
    return ScopedValue.where(CALLER, new Caller(released, ofThread)).call(step::get);
  }
}
