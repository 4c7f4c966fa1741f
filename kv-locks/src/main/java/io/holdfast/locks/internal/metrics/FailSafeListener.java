package io.holdfast.locks.internal.metrics;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.LossReason;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Isolates lock operations from failures in a metrics listener. Logs the first failure. */
public final class FailSafeListener implements LockListener {
  private static final Log log = Log.of(FailSafeListener.class);

  private final LockListener listener;
  private final AtomicBoolean failed = new AtomicBoolean();

  public FailSafeListener(LockListener listener) {
    this.listener = listener;
  }

  @Override
  public Span waiting() {
    return span(listener::waiting);
  }

  @Override
  public void acquired(Outcome ending, Duration took) {
    notifyListener(() -> listener.acquired(ending, took));
  }

  @Override
  public Span holding() {
    return span(listener::holding);
  }

  @Override
  public Span leasing() {
    return span(listener::leasing);
  }

  @Override
  public void rejoined() {
    notifyListener(listener::rejoined);
  }

  @Override
  public void takenOver() {
    notifyListener(listener::takenOver);
  }

  @Override
  public void lost(LossReason reason) {
    notifyListener(() -> listener.lost(reason));
  }

  @Override
  public void renewed(boolean confirmed, Duration took) {
    notifyListener(() -> listener.renewed(confirmed, took));
  }

  @Override
  public void late() {
    notifyListener(listener::late);
  }

  @Override
  public void leaseLost(LossReason reason, Duration margin) {
    notifyListener(() -> listener.leaseLost(reason, margin));
  }

  private Span span(Supplier<Span> begin) {
    try {
      Span begun = begin.get();
      return () -> notifyListener(begun::end);
    } catch (RuntimeException | Error e) {
      note(e);
      return Span.NONE;
    }
  }

  private void notifyListener(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException | Error e) {
      note(e);
    }
  }

  private void note(Throwable e) {
    if (failed.compareAndSet(false, true)) {
      log.warn(
          "Cannot record lock metrics; locks are unaffected, and further failures are not logged",
          e);
    }
  }
}
