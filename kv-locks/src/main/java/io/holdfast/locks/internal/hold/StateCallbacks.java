package io.holdfast.locks.internal.hold;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.time.ListenerCall;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a hold's current state and each change to its listeners, in order. Each listener has its
 * own mailbox, so one that blocks cannot keep another from learning of a loss.
 *
 * <p>Thread-safe. Callbacks are queued under the lock but submitted outside it, because a mailbox
 * runs them inline once the scheduler is closed.
 */
public final class StateCallbacks {
  private final Executor beside;
  private final ListenerCall calls;
  private final Scheduler scheduler;
  private final CompletableFuture<LossReason> lost = new CompletableFuture<>();
  private final ReentrantLock lock = new ReentrantLock();

  /** Changed under the lock. A listener stays until it has received a final state. */
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Guarded by the lock. */
  private HoldState state = new HoldState.Held();

  /**
   * Creates the callbacks of one hold.
   *
   * @param scheduler runs the mailboxes
   * @param beside runs completions that must not wait for a listener
   */
  public StateCallbacks(String name, Scheduler scheduler, Executor beside) {
    this.beside = beside;
    this.calls = new ListenerCall("lock '" + name + "'", scheduler.clock());
    this.scheduler = scheduler;
  }

  /** Publishes a state change. Changes after a final state are ignored. */
  public void publish(HoldState next) {
    if (next instanceof HoldState.Lost ended) {
      // Complete outside the mailbox, because a listener may be waiting for it.
      beside.execute(() -> lost.complete(ended.reason()));
    }
    enqueue(next);
    listeners.forEach(Listener::dispatch);
  }

  /**
   * Queues a state change. If an error interrupts that, a repetition reaches the other listeners.
   */
  private void enqueue(HoldState next) {
    lock.lock();
    try {
      if (!isFinal(state) && !next.equals(state)) {
        listeners.forEach(listener -> listener.enqueue(next));
        state = next;
      }
    } finally {
      lock.unlock();
    }
  }

  void onState(Consumer<HoldState> consumer) {
    var listener = new Listener(consumer);
    lock.lock();
    try {
      listener.enqueue(state);
      listeners.add(listener);
    } finally {
      lock.unlock();
    }
    listener.dispatch();
  }

  /** Returns whether the calling thread is running a listener. */
  boolean isCurrentThread() {
    return listeners.stream().anyMatch(listener -> listener.thread == Thread.currentThread());
  }

  public void onLost(Consumer<LossReason> listener) {
    onState(now -> {
      if (now instanceof HoldState.Lost ended) {
        listener.accept(ended.reason());
      }
    });
  }

  public CompletionStage<LossReason> lost() {
    return lost.minimalCompletionStage();
  }

  private static boolean isFinal(HoldState state) {
    return state instanceof HoldState.Lost || state instanceof HoldState.Released;
  }

  /** One listener, and the calls that it has yet to receive. */
  private final class Listener {
    private final Consumer<HoldState> consumer;
    private final Mailbox mailbox = new Mailbox(scheduler);

    /** Added under the lock and run in the mailbox. */
    private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();

    /** Guarded by the lock. */
    private @Nullable HoldState queued;

    private volatile @Nullable Thread thread;

    Listener(Consumer<HoldState> consumer) {
      this.consumer = consumer;
    }

    /** Queues a callback that needs no more memory to reach the consumer. */
    void enqueue(HoldState now) {
      if (queued != null && (isFinal(queued) || queued.equals(now))) {
        return;
      }
      Runnable call = () -> consumer.accept(now);
      due.add(() -> run(now, call));
      queued = now;
    }

    void dispatch() {
      if (!due.isEmpty()) {
        mailbox.execute(this::runDue);
      }
    }

    private void runDue() {
      for (Runnable next = due.poll(); next != null; next = due.poll()) {
        next.run();
      }
    }

    private void run(HoldState now, Runnable call) {
      thread = Thread.currentThread();
      try {
        calls.tell(now, call);
      } finally {
        thread = null;
      }
      if (isFinal(now)) {
        listeners.remove(this);
      }
    }
  }
}
