package io.holdfast.config.internal.view;

import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * Delivers events in order, and merges them for a listener that cannot keep up. A burst that
 * arrives while the listeners are idle is delivered event by event, until a call turns out to be
 * slow. Thread-safe: guarded by this object; listeners are called under no lock.
 *
 * @param <E> the type of event
 */
public final class ConflatingQueue<E> {
  private static final int MAX_BATCHES = 16;
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Mailbox mailbox;
  private final Clock clock;
  private final BinaryOperator<E> merge;

  /** A batch has at most one event per listener. */
  private final Deque<Map<Consumer<E>, E>> batches = new ArrayDeque<>(2);

  private boolean busy;

  /** Whether an error has kept a batch from being dispatched. */
  private volatile boolean stalled;

  /** Creates a queue; {@code merge} combines an older event with a newer one and must be quick. */
  public ConflatingQueue(Mailbox mailbox, Clock clock, BinaryOperator<E> merge) {
    this.mailbox = mailbox;
    this.clock = clock;
    this.merge = merge;
  }

  /** Queues {@code event} for {@code listener}, which must not throw. */
  public void offer(Consumer<E> listener, E event) {
    boolean newBatch;
    synchronized (this) {
      newBatch =
          batches.isEmpty()
              || (!busy && batches.size() < MAX_BATCHES && batches.getLast().containsKey(listener));
      if (newBatch) {
        batches.add(new LinkedHashMap<>());
      }
      mergeIntoLast(listener, event);
    }
    if (newBatch || stalled) {
      stalled = true;
      mailbox.execute(this::deliver);
      stalled = false;
    }
  }

  private void mergeIntoLast(Consumer<E> listener, E event) {
    // Reinserted, so that the listeners of the latest event are called last.
    E older = batches.getLast().remove(listener);
    batches.getLast().put(listener, older == null ? event : merge.apply(older, event));
  }

  private void deliver() {
    Map<Consumer<E>, E> batch;
    synchronized (this) {
      batch = batches.poll();
      if (batch == null) {
        return;
      }
      busy = true;
    }
    long start = clock.nanos();
    batch.forEach(Consumer::accept);
    boolean slow = clock.nanos() - start >= SLOW_NANOS;
    synchronized (this) {
      busy = false;
      while (slow && batches.size() > 1) {
        batches.removeLast().forEach(this::mergeIntoLast);
      }
    }
  }
}
