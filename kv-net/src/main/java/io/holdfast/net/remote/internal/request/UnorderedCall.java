package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.remote.internal.connection.Transport;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A call that retries on its own. The caller's thread makes the first attempt, and touches no state
 * after sending it. From then on, state is confined to the call's own mailbox.
 */
final class UnorderedCall extends PendingCall {
  private final Transport.@Nullable Route route;

  /**
   * Prepares a call without sending it.
   *
   * @param executor runs the mailbox, and therefore the callbacks of the outcome
   * @param route the only connection that the call may use, or null for the active one
   */
  UnorderedCall(Call call, Context context, Executor executor, Transport.@Nullable Route route) {
    super(call, context, new Mailbox(executor));
    this.route = route;
  }

  @Override
  Transport.@Nullable Route route() {
    return route;
  }

  /** Sends on the calling thread, which saves a thread switch. */
  @Override
  void start() {
    advance();
  }

  /** Retries at once if that is safe, because the request may have been lost. */
  @Override
  void reconnected() {
    inMailbox(() -> {
      if (route == null && !isDone() && (isWaitingToSend() || canRetry())) {
        advance();
      }
    });
  }

  @Override
  void onWake() {
    if (isWaitingToSend() || nanosLeft() <= 0 || (canRetry() && !isAlwaysAnswered())) {
      advance();
    } else {
      wakeIn(nanosLeft());
    }
  }

  private void advance() {
    if (route != null && route.isLost()) {
      giveUp("its connection was lost");
    }
    if (failIfTimedOut()) {
      return;
    }
    if (transport().connected()) {
      send(call().message().message(millisLeft()), context().attemptTimeout().toNanos());
    } else {
      backOff(nextPause());
    }
  }

  /** A copy on the same connection would only lengthen the queue of a Holdfast server. */
  private boolean isAlwaysAnswered() {
    boolean extensionRead =
        call().effect() == Call.Effect.READ && subject().startsWith(ExtensionSubject.PREFIX);
    return (isWrite() || extensionRead || route != null)
        && transport().serverKind() == Transport.ServerKind.HOLDFAST;
  }

  @Override
  void retry(int failedAttempt) {
    // Otherwise the call has already been repeated on another connection.
    if (failedAttempt == attempts() || !isAlwaysAnswered()) {
      backOff(nextPause());
    }
  }
}
