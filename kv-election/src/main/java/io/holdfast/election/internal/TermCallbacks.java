package io.holdfast.election.internal;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Calls a candidacy's listener in order in its own mailbox, so that a blocking listener delays only
 * the next term. Thread-safe.
 */
final class TermCallbacks implements TermHandler {
  private static final Log log = Log.of(TermCallbacks.class);

  private final TermListener listener;
  private final ListenerCall calls;
  private final Mailbox mailbox;
  private volatile @Nullable Thread caller;

  /** The term that the listener believes it has. Confined to the mailbox. */
  private @Nullable Leadership leading;

  TermCallbacks(String election, TermListener listener, Scheduler scheduler) {
    this.listener = listener;
    this.calls = new ListenerCall("election '" + election + "'", scheduler.clock());
    this.mailbox = new Mailbox(scheduler);
  }

  @Override
  public void elected(TermLoop loop, Leadership term) {
    Runnable start = loop.supervisor().guard(() -> start(loop, term));
    mailbox.execute(() -> notifyListener("its election", start));
  }

  /** Resigns if the work cannot start, so that a healthy candidate can lead. */
  private void start(TermLoop loop, Leadership term) {
    try {
      leading = term;
      listener.onElected(term);
    } catch (Throwable failure) {
      log.error(
          "onElected failed in epoch {} of election '{}'; resigning",
          term.epoch(),
          term.election(),
          failure);
      // This is still the loop's term: the next one waits for onRevoked, which is queued behind.
      var _ = loop.resign();
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
    Runnable call = () -> listener.onRevoked(term, reason);
    mailbox.execute(() -> {
      if (leading == term) {
        leading = null;
        notifyListener(reason, call);
      }
      afterwards.run();
    });
  }

  private void notifyListener(Object event, Runnable call) {
    caller = Thread.currentThread();
    calls.tell(event, call);
    caller = null;
  }

  @Override
  public boolean isWorker() {
    return Thread.currentThread() == caller;
  }
}
