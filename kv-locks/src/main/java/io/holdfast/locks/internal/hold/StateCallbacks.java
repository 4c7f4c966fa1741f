package io.holdfast.locks.internal.hold;

import io.holdfast.kv.time.ListenerCall;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a hold's current state and each change to its listeners, in order. They run in a
 * separate mailbox, so a blocking listener delays only this hold.
 *
 * <p>Thread-safe. Callbacks are queued under the lock but submitted outside it, because the mailbox
 * runs them inline once the scheduler is closed.
 */
public final class StateCallbacks {
  private final Executor beside;
  private final ListenerCall calls;
  private final Mailbox mailbox;
  private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock();

  /** The callbacks that have yet to run. Added under the lock and run in the mailbox. */
  private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();

  /** Guarded by the lock. */
  private final List<Consumer<HoldState>> listeners = new ArrayList<>(0);

  /** Guarded by the lock. */
  private HoldState state = new HoldState.Held();

  private volatile @Nullable Thread thread;

  /**
   * Creates the callbacks of one hold.
   *
   * @param scheduler runs the mailbox
   * @param beside runs completions that must not wait for a listener
   */
  public StateCallbacks(String name, Scheduler scheduler, Executor beside) {
    this.beside = beside;
    this.calls = new ListenerCall("lock '" + name + "'", scheduler.clock());
    this.mailbox = new Mailbox(scheduler);
  }

  /** Publishes a state change. Changes after a final state are ignored. */
  public void publish(HoldState next) {
    if (next instanceof HoldState.Lost ended) {
      // Complete outside the mailbox, because a listener may be waiting for it.
      beside.execute(() -> lost.complete(ended.reason()));
    }
    enqueue(next);
    dispatch();
  }

  /** Queues all callbacks for a state change or none, so that it can be repeated after an error. */
  private void enqueue(HoldState next) {
    lock.lock();
    try {
      if (isFinal(state) || next.equals(state)) {
        return;
      }
      if (!listeners.isEmpty()) {
        due.addAll(listeners.stream().map(listener -> callback(listener, next)).toList());
      }
      state = next;
      if (isFinal(next)) {
        listeners.clear();
      }
    } finally {
      lock.unlock();
    }
  }

  void onState(Consumer<HoldState> listener) {
    lock.lock();
    try {
      HoldState now = state;
      if (!isFinal(now)) {
        listeners.add(listener);
      }
      due.add(callback(listener, now));
    } finally {
      lock.unlock();
    }
    dispatch();
  }

  private void dispatch() {
    if (!due.isEmpty()) {
      mailbox.execute(this::runDue);
    }
  }

  private void runDue() {
    for (Runnable next = due.poll(); next != null; next = due.poll()) {
      thread = Thread.currentThread();
      try {
        next.run();
      } finally {
        thread = null;
      }
    }
  }

  /** Returns whether the calling thread is running a listener. */
  boolean isCurrentThread() {
    return thread == Thread.currentThread();
  }

  public void onLost(Consumer<LossReason> listener) {
    onState(
        now -> {
          if (now instanceof HoldState.Lost ended) {
            listener.accept(ended.reason());
          }
        });
  }

  public CompletionStage<LossReason> lost() {
    return lost.minimalCompletionStage();
  }

  /** Returns a callback that needs no more memory to reach the listener. */
  private Runnable callback(Consumer<HoldState> listener, HoldState now) {
    Runnable call = () -> listener.accept(now);
    return () -> calls.tell(now, call);
  }

  private static boolean isFinal(HoldState state) {
    return state instanceof HoldState.Lost || state instanceof HoldState.Released;
  }
}
