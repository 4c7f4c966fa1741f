package io.holdfast.locks.internal.session;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LeaseStatus;
import io.holdfast.locks.LossReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the state of a client's successive leases to the application. Listeners run in order in
 * their own mailbox. Confined to the session's mailbox, except for {@link #status}.
 */
public final class LeaseStatusReporter implements LeaseListener {
  private final ListenerCall calls;
  private final Mailbox mailbox;
  private final List<Consumer<HoldState>> listeners = new ArrayList<>();
  private @Nullable HoldState lastState;

  /**
   * The latest ready lease. The volatile write publishes the fields that {@link
   * SessionLease#status} reads.
   */
  private volatile @Nullable SessionLease lease;

  LeaseStatusReporter(Scheduler scheduler) {
    this.calls = new ListenerCall("the lock client's lease", scheduler.clock());
    this.mailbox = new Mailbox(scheduler);
  }

  /** Thread-safe. */
  public Optional<LeaseStatus> status() {
    return Optional.ofNullable(lease).map(SessionLease::status);
  }

  public void add(Consumer<HoldState> listener) {
    listeners.add(listener);
    if (lastState != null) {
      notifyListener(listener, lastState);
    }
  }

  /** Starts reporting on a newly created lease. */
  void follow(SessionLease begun) {
    lease = begun;
    begun.add(this);
    moved(begun.holdState(begun.validity().remaining()));
  }

  @Override
  public void confirmed() {
    moved(new HoldState.Held());
  }

  @Override
  public void atRisk() {
    if (lease != null) {
      moved(new HoldState.AtRisk(lease.validity().remaining()));
    }
  }

  @Override
  public void onLoss(LossReason reason) {
    moved(ended(reason));
  }

  /** Maps the end of a lease to the state that the application sees. */
  static HoldState ended(LossReason reason) {
    return reason instanceof LossReason.Closed
        ? new HoldState.Released()
        : new HoldState.Lost(reason);
  }

  private void moved(HoldState next) {
    if (!next.equals(lastState)) {
      listeners.forEach(listener -> notifyListener(listener, next));
      lastState = next;
    }
  }

  private void notifyListener(Consumer<HoldState> listener, HoldState state) {
    mailbox.execute(() -> calls.tell(state, () -> listener.accept(state)));
  }
}
