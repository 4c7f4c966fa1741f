package io.holdfast.net.remote.internal.request;

import io.holdfast.net.internal.wire.WireError;
import org.jspecify.annotations.Nullable;

/**
 * A write to a Holdfast server that must not overtake the client's earlier writes. It runs entirely
 * in the mailbox of its {@link WriteOrder}, which sends the writes as a chain. Only the oldest
 * unfinished write retries, by starting a new chain.
 */
final class OrderedWrite extends PendingCall {
  private final WriteOrder order;
  private final Call.Link link;

  /** Whether the next attempt waits for a new chain, or for the earlier writes to finish. */
  private boolean awaitsTurn;

  /** Whether a later write to the same key has been made. */
  private volatile boolean superseded;

  /** Prepares a write, whose message must be a {@link Call.Link}, without sending it. */
  OrderedWrite(Call call, Context context, WriteOrder order) {
    super(call, context, order);
    this.order = order;
    this.link = (Call.Link) call.message();
  }

  @Override
  void start() {
    order.execute(() -> order.add(this));
    // Through the mailbox, because a write can also finish while the order is sending.
    var _ = outcome().whenComplete((reply, failure) -> order.execute(() -> order.remove(this)));
  }

  /** Does nothing, because the order sends all its writes again. */
  @Override
  void reconnected() {}

  /** Records that a later write to the same key has been made. Thread-safe. */
  void supersede() {
    superseded = true;
  }

  @Override
  void onWake() {
    if (isWaitingToSend()) {
      advance();
    } else if (!failIfTimedOut()) {
      wakeIn(nanosLeft());
    }
  }

  private void advance() {
    if (failUnlessSendable()) {
      return;
    }
    if (order.isOldest(this)) {
      // This sends the write through sendAfter, and all later ones behind it.
      order.startChain();
    } else {
      awaitNextChain(null);
    }
  }

  /** Fails the write if its time is up, or another attempt would do harm. Returns if it is done. */
  private boolean failUnlessSendable() {
    if (failIfTimedOut()) {
      return true;
    }
    if (superseded && attempts() > 0 && isRefusedForOverload()) {
      giveUp("refused, and not sent again after a later write to its key");
    } else if (isTooLateForBusyServer(context().clock().nanos())) {
      giveUp("refused");
    } else if (order.hasSeveral() && lacksSpace() && nanosLeft() <= timeoutNanos() / 2) {
      // A later write may be the delete that frees space, and needs the rest of its own timeout.
      giveUp("refused, and not sent again because later writes are waiting");
    }
    return isDone();
  }

  /**
   * Sends this write as the successor of request number {@code previous}, or first in its chain if
   * that is 0. Returns the number that now ends the chain.
   */
  long sendAfter(long previous) {
    if (failUnlessSendable()) {
      return previous;
    }
    if (!transport().connected()) {
      retry(attempts());
      return previous;
    }
    awaitsTurn = false;
    send(link.message(millisLeft(), previous), nanosLeft());
    return link.number();
  }

  /** Waits for the next chain, because an earlier write failed with {@code cause}, if not null. */
  void awaitNextChain(@Nullable WireError cause) {
    if (cause != null) {
      blame(cause);
    }
    awaitsTurn = true;
    backOff(nanosLeft());
  }

  /** Called when all earlier writes have finished. */
  void becameOldest() {
    if (awaitsTurn) {
      advance();
    }
  }

  /** The failure of an attempt in an earlier chain causes no retry. */
  @Override
  void retry(int failedAttempt) {
    if (failedAttempt == attempts()) {
      order.breakChain(lastError());
      awaitsTurn = false;
      long pause = nextPause();
      // A long pause would use up the time that failUnlessSendable leaves to a delete.
      backOff(order.waitsForSpace() ? Math.min(pause, timeoutNanos() / 10) : pause);
    }
  }
}
