package io.holdfast.locks.internal.mutex;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LeaseRef;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.locks.internal.hold.HoldEntry;
import io.holdfast.locks.internal.protocol.PlainRecord;
import io.holdfast.locks.internal.session.LeaseListener;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.SessionLease;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock entry on plain NATS, which is its own lease. A renewal publishes a new value, and ending
 * the lease frees the lock. Confined to the session's mailbox.
 */
record PlainEntry(Session session, PlainRecord record, SessionLease lease) implements HoldEntry {
  @Override
  public void publish(
      Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed) {
    record.inTurn(() ->
        begin(
            value,
            held,
            () -> {
              record.shown();
              done.run();
            },
            error -> {
              record.shown();
              failed.accept(error);
            }));
  }

  private void begin(
      Bytes value, BooleanSupplier held, Runnable done, Consumer<@Nullable Throwable> failed) {
    if (!held.getAsBoolean()) {
      failed.accept(null);
      return;
    }
    long[] renewal = {0};
    var shown =
        new LeaseListener() {
          @Override
          public void confirmed() {
            if (lease.lastConfirmedRenewal() >= renewal[0]) {
              lease.remove(this);
              record.accepted(value);
              done.run();
            }
          }

          @Override
          public void onLoss(LossReason reason) {
            failed.accept(null);
          }
        };
    record.show(
        value,
        refusal -> {
          lease.remove(shown);
          failed.accept(refusal);
        });
    renewal[0] = lease.requestRenewal();
    lease.add(shown);
  }

  /** Does nothing, because plain NATS cannot choose a successor. */
  @Override
  public void chooseSuccessor(LeaseRef session) {}

  /** Does nothing, because plain NATS has no minimum hold time. */
  @Override
  public void skipMinimumTime() {}

  @Override
  public void startRelease(Consumer<ReleaseOutcome> done, Consumer<Throwable> refused) {
    // Renewals have stopped, so the entry expires within one TTL even if the store does not reply.
    var latest = session.after(record.ttl(), () -> done.accept(ReleaseOutcome.RELEASED));
    var _ =
        lease
            .close()
            .thenAccept(alive -> {
              latest.cancel();
              done.accept(alive ? ReleaseOutcome.RELEASED : ReleaseOutcome.LOST);
            });
  }
}
