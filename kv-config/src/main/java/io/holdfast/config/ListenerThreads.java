package io.holdfast.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs listener mailboxes outside the view's mailbox, so that listeners may block. Tasks submitted
 * while the view's mailbox drains are deferred until it finishes. The draining thread then runs the
 * last one itself, which saves a thread wake-up: most changes have one listener, and wake-ups
 * dominate the cost with many views.
 *
 * <p>Thread-safe: only the draining thread, identified by an atomic reference, touches the deferred
 * tasks.
 */
final class ListenerThreads implements Executor {
  private final Executor threads;
  private final AtomicReference<@Nullable Emptying> emptying = new AtomicReference<>();

  ListenerThreads(Executor threads) {
    this.threads = threads;
  }

  private record Emptying(Thread thread, List<Runnable> handedOut) {}

  /** Returns the executor for the view's own mailbox. */
  Executor forView() {
    return emptied -> threads.execute(() -> empty(emptied));
  }

  private void empty(Runnable emptied) {
    var now = new Emptying(Thread.currentThread(), new ArrayList<>());
    emptying.set(now);
    emptied.run();
    // Another thread may already have started the next drain.
    emptying.compareAndSet(now, null);
    int last = now.handedOut.size() - 1;
    for (int i = 0; i < last; i++) {
      handOver(now.handedOut.get(i));
    }
    if (last >= 0) {
      now.handedOut.get(last).run();
    }
  }

  /** Submits a mailbox, or runs it inline after shutdown so that accepted work is not lost. */
  private void handOver(Runnable mailbox) {
    try {
      threads.execute(mailbox);
    } catch (RejectedExecutionException closed) {
      mailbox.run();
    }
  }

  @Override
  public void execute(Runnable mailbox) {
    Emptying now = emptying.get();
    if (now != null && now.thread == Thread.currentThread()) {
      now.handedOut.add(mailbox);
    } else {
      threads.execute(mailbox);
    }
  }
}
