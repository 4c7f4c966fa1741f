package io.holdfast.config.internal.view;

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
final class ListenerExecutor implements Executor {
  private final Executor threads;
  private final AtomicReference<@Nullable Drain> currentDrain = new AtomicReference<>();

  ListenerExecutor(Executor threads) {
    this.threads = threads;
  }

  private record Drain(Thread thread, List<Runnable> deferred) {}

  /** Returns the executor for the view's own mailbox. */
  Executor forView() {
    return task -> threads.execute(() -> drain(task));
  }

  private void drain(Runnable task) {
    var now = new Drain(Thread.currentThread(), new ArrayList<>());
    currentDrain.set(now);
    task.run();
    // Another thread may already have started the next drain.
    currentDrain.compareAndSet(now, null);
    int last = now.deferred.size() - 1;
    for (int i = 0; i < last; i++) {
      submit(now.deferred.get(i));
    }
    if (last >= 0) {
      now.deferred.get(last).run();
    }
  }

  /** Submits a mailbox, or else runs it inline so that accepted work is not lost. */
  private void submit(Runnable mailbox) {
    try {
      threads.execute(mailbox);
    } catch (RejectedExecutionException | Error noThread) {
      mailbox.run();
    }
  }

  @Override
  public void execute(Runnable mailbox) {
    Drain now = currentDrain.get();
    if (now != null && now.thread == Thread.currentThread()) {
      now.deferred.add(mailbox);
    } else {
      threads.execute(mailbox);
    }
  }
}
