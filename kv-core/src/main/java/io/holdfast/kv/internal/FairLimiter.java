package io.holdfast.kv.internal;

import io.holdfast.kv.internal.logging.Log;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the work in progress, per key and in total, without blocking a thread. Tasks of one key
 * start in FIFO order, and keys take turns, so a backlog under one key does not delay the others.
 * The caller bounds the number of waiting tasks.
 *
 * <p>Thread-safe. A task starts on a thread that submits or releases, outside the lock, and must
 * not block. A task that throws is logged and its permit is released.
 */
public final class FairLimiter {
  private static final Log log = Log.of(FairLimiter.class);

  private final long maxPerKey;
  private final long maxTotal;
  private final Consumer<Error> onError;
  private final Map<Object, Lane> lanes = new HashMap<>();

  /** Lanes that have a waiting task and are below their own limit, in turn order. */
  private final Set<Lane> ready = new LinkedHashSet<>();

  private long used;
  private boolean draining;

  /** Creates a limiter. A task starts while the weight in progress is below both limits. */
  public FairLimiter(long maxPerKey, long maxTotal) {
    this(maxPerKey, maxTotal, error -> {});
  }

  /** Creates a limiter that passes the errors of its tasks to {@code onError}. */
  public FairLimiter(long maxPerKey, long maxTotal, Consumer<Error> onError) {
    this.onError = onError;
    this.maxPerKey = maxPerKey;
    this.maxTotal = maxTotal;
  }

  /** Creates a limiter with a total limit only. */
  public FairLimiter(long maxTotal) {
    this(maxTotal, maxTotal);
  }

  private static final class Lane {
    final Object key;
    final Set<Permit> waiting = new LinkedHashSet<>();
    long used;

    Lane(Object key) {
      this.key = key;
    }
  }

  /** The place of one task, waiting or in progress. */
  public final class Permit {
    private final Lane lane;
    private final long weight;
    private final Consumer<Permit> task;
    private boolean released;

    private Permit(Lane lane, long weight, Consumer<Permit> task) {
      this.lane = lane;
      this.weight = weight;
      this.task = task;
    }

    /** Marks the task as finished, or cancels it if it is still waiting. Idempotent. */
    public void release() {
      if (remove(this)) {
        drain();
      }
    }
  }

  /** Starts {@code task} now, or when there is capacity. It has a weight of 1. */
  public Permit submit(Object key, Consumer<Permit> task) {
    return submit(key, 1, task);
  }

  /** Starts {@code task} now, or when there is capacity. {@code weight} must be positive. */
  public Permit submit(Object key, long weight, Consumer<Permit> task) {
    Permit permit;
    synchronized (this) {
      Lane lane = lanes.computeIfAbsent(key, Lane::new);
      permit = new Permit(lane, weight, task);
      if (draining || used >= maxTotal || lane.used >= maxPerKey) {
        lane.waiting.add(permit);
        update(lane);
        return permit;
      }
      count(lane, weight);
    }
    start(permit);
    return permit;
  }

  /** Returns the number of tasks of {@code key} that have not started. */
  public synchronized int waiting(Object key) {
    Lane lane = lanes.get(key);
    return lane == null ? 0 : lane.waiting.size();
  }

  /** Returns the number of keys whose next task waits only for the total limit. */
  public synchronized int waitingKeys() {
    return ready.size();
  }

  /** Returns whether the caller must drain. One thread drains at a time, which keeps the order. */
  private synchronized boolean remove(Permit permit) {
    if (permit.released) {
      return false;
    }
    permit.released = true;
    count(permit.lane, permit.lane.waiting.remove(permit) ? 0 : -permit.weight);
    if (draining || ready.isEmpty()) {
      return false;
    }
    draining = true;
    return true;
  }

  private void drain() {
    try {
      for (Permit permit = next(); permit != null; permit = next()) {
        start(permit);
      }
    } catch (Error e) {
      synchronized (this) {
        draining = false;
      }
      throw e;
    }
  }

  private synchronized @Nullable Permit next() {
    if (used >= maxTotal || ready.isEmpty()) {
      draining = false;
      return null;
    }
    Lane lane = ready.iterator().next();
    ready.remove(lane);
    Permit permit = lane.waiting.iterator().next();
    lane.waiting.remove(permit);
    count(lane, permit.weight);
    return permit;
  }

  private void start(Permit permit) {
    try {
      permit.task.accept(permit);
    } catch (RuntimeException | Error e) {
      if (e instanceof Error error) {
        onError.accept(error);
      }
      permit.release();
      log.error("A queued task failed to start; continuing with the next one", e);
    }
  }

  private void count(Lane lane, long weight) {
    used += weight;
    lane.used += weight;
    update(lane);
  }

  private void update(Lane lane) {
    if (!lane.waiting.isEmpty() && lane.used < maxPerKey) {
      ready.add(lane);
    } else {
      ready.remove(lane);
    }
    if (lane.used == 0 && lane.waiting.isEmpty()) {
      lanes.remove(lane.key);
    }
  }
}
