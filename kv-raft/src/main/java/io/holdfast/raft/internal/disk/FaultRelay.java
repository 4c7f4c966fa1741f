package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards storage faults to the log, buffering the first one until the log has opened.
 * Thread-safe.
 */
public final class FaultRelay implements Consumer<HoldfastException> {
  private @Nullable HoldfastException early;
  private @Nullable Consumer<? super HoldfastException> listener;

  @Override
  public void accept(HoldfastException fault) {
    Consumer<? super HoldfastException> target;
    synchronized (this) {
      target = listener;
      if (target == null && early == null) {
        early = fault;
      }
    }
    if (target != null) {
      target.accept(fault);
    }
  }

  public void setListener(Consumer<? super HoldfastException> newListener) {
    HoldfastException missed;
    synchronized (this) {
      listener = newListener;
      missed = early;
    }
    if (missed != null) {
      newListener.accept(missed);
    }
  }
}
