package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.net.internal.wire.WireError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's writes in order through refusals and reconnects (guarantee G51).
 *
 * <p>The writes are sent as a chain, in which each names the one before it, and the server refuses
 * the rest of a chain once one has failed. New writes then wait here. When the failed write is the
 * oldest and due for its retry, all unfinished writes are sent again as a new chain.
 *
 * <p>The state of this class and of its calls is confined to one mailbox, which runs on the calling
 * thread if it is idle.
 */
final class WriteOrder implements Executor {
  private final Mailbox mailbox;
  private final Set<OrderedWrite> unfinished = new LinkedHashSet<>();

  /** The request number of the chain's last write. */
  private long last;

  private boolean broken;
  private @Nullable WireError cause;

  WriteOrder(Executor threads) {
    this.mailbox = new Mailbox(threads);
  }

  @Override
  public void execute(Runnable task) {
    mailbox.run(task);
  }

  /** Sends a new write, unless an earlier one must be sent again first. */
  void add(OrderedWrite write) {
    unfinished.add(write);
    if (unfinished.size() == 1) {
      startChain();
    } else {
      append(write);
    }
  }

  /** Removes a finished write. */
  void remove(OrderedWrite write) {
    boolean wasOldest = isOldest(write);
    unfinished.remove(write);
    if (wasOldest && !unfinished.isEmpty()) {
      unfinished.iterator().next().becameOldest();
    }
  }

  /** Removes finished writes whose removal an error has swallowed, and which hold up the rest. */
  void removeFinished() {
    while (!unfinished.isEmpty() && unfinished.iterator().next().isDone()) {
      remove(unfinished.iterator().next());
    }
  }

  boolean isOldest(OrderedWrite write) {
    return !unfinished.isEmpty() && unfinished.iterator().next().equals(write);
  }

  boolean hasSeveral() {
    return unfinished.size() > 1;
  }

  /** Returns whether a full disk has refused the oldest write. */
  boolean waitsForSpace() {
    return !unfinished.isEmpty() && unfinished.iterator().next().lacksSpace();
  }

  /** Holds back new writes until the next {@link #startChain}. */
  void breakChain(@Nullable WireError error) {
    broken = true;
    cause = error;
  }

  /** Sends all unfinished writes as a new chain. */
  void startChain() {
    broken = false;
    last = 0;
    List.copyOf(unfinished).forEach(this::append);
  }

  private void append(OrderedWrite write) {
    if (broken) {
      write.awaitNextChain(cause);
    } else {
      last = write.sendAfter(last);
    }
  }
}
