package io.holdfast.locks;

import io.holdfast.kv.time.ListenerCall;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the state of a client's successive leases to the application. Listeners run in order in
 * their own mailbox. Confined to the session's mailbox, except for {@link #status}.
 */
final class LeaseReports implements LeaseListener {
  private final ListenerCall calls;
  private final Mailbox mailbox;
  private final List<Consumer<HoldState>> listeners = new ArrayList<>();
  private @Nullable HoldState told;

  /**
   * The latest ready lease. The volatile write publishes the fields that {@link Lease#status}
   * reads.
   */
  private volatile @Nullable Lease lease;

  LeaseReports(Scheduler scheduler) {
    this.calls = new ListenerCall("the lock client's lease", scheduler.clock());
    this.mailbox = new Mailbox(scheduler);
  }

  /** Thread-safe. */
  Optional<LeaseStatus> status() {
    return Optional.ofNullable(lease).map(Lease::status);
  }

  void add(Consumer<HoldState> listener) {
    listeners.add(listener);
    if (told != null) {
      tell(listener, told);
    }
  }

  /** Starts reporting on a newly created lease. */
  void follow(Lease begun) {
    lease = begun;
    begun.add(this);
    moved(begun.alive(begun.term().remaining()));
  }

  @Override
  public void confirmed() {
    moved(new HoldState.Held());
  }

  @Override
  public void atRisk() {
    if (lease != null) {
      moved(new HoldState.AtRisk(lease.term().remaining()));
    }
  }

  @Override
  public void lost(LossReason reason) {
    moved(ended(reason));
  }

  /** Maps the end of a lease to the state that the application sees. */
  static HoldState ended(LossReason reason) {
    return reason instanceof LossReason.Closed
        ? new HoldState.Released()
        : new HoldState.Lost(reason);
  }

  private void moved(HoldState next) {
    if (!next.equals(told)) {
      told = next;
      listeners.forEach(listener -> tell(listener, next));
    }
  }

  private void tell(Consumer<HoldState> listener, HoldState state) {
    mailbox.execute(() -> calls.tell(state, () -> listener.accept(state)));
  }
}
