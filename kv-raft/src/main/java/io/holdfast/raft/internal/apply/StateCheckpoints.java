package io.holdfast.raft.internal.apply;

import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.logging.Log;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Hashes the state at the first entry after each multiple of {@link #INTERVAL} in lease time, so
 * all nodes choose the same entries. Slow nodes use power-of-two multiples of that interval and
 * still share some checkpoints.
 *
 * <p>Thread-safe, except that only the apply thread calls {@link #applied}.
 */
public final class StateCheckpoints {
  private static final Log logger = Log.of(StateCheckpoints.class);

  /** The checkpoint interval in lease time, which pauses while there is no leader. */
  static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Limits hashing to one twentieth of the time. */
  private static final int TIME_BUDGET_DIVISOR = 20;

  /** Several checkpoints are retained because nodes progress at different rates. */
  private static final int MAX_RETAINED = 4;

  /**
   * The state hash at a log index.
   *
   * @param form see {@link AppliedState.Captured#form}
   */
  record Checkpoint(long index, int form, long hash) {}

  private final Executor background;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private final Deque<Checkpoint> kept = new ArrayDeque<>();
  private volatile long stride = 1;

  /** Hashes on {@code background}. */
  public StateCheckpoints(Executor background) {
    this.background = background;
  }

  /**
   * Starts a checkpoint if the applied entry crossed an interval boundary.
   *
   * @param capture captures the current state; called only during this method
   */
  void applied(LeaseTime before, LeaseTime now, Supplier<AppliedState.Captured> capture) {
    long step = INTERVAL.toNanos() * stride;
    if (now.nanos() / step == before.nanos() / step || !inFlight.compareAndSet(false, true)) {
      return;
    }
    try {
      AppliedState.Captured state = capture.get();
      background.execute(() -> hash(state));
    } catch (RuntimeException | Error e) {
      // A failure must not affect the apply thread or later checkpoints.
      inFlight.set(false);
      logger.warn("Could not hash the state; skipping this checkpoint", e);
    }
  }

  private void hash(AppliedState.Captured state) {
    try {
      long startNanos = System.nanoTime();
      keep(new Checkpoint(state.appliedIndex(), state.form(), state.hash()));
      stride = strideFor(System.nanoTime() - startNanos);
    } catch (RuntimeException | Error e) {
      // This only skips a comparison and does not affect clients.
      logger.warn("The state at entry {} could not be hashed", state.appliedIndex(), e);
    } finally {
      inFlight.set(false);
    }
  }

  private static long strideFor(long nanos) {
    long wanted = nanos * TIME_BUDGET_DIVISOR / INTERVAL.toNanos();
    return wanted <= 1 ? 1 : Long.highestOneBit(wanted - 1) << 1;
  }

  private synchronized void keep(Checkpoint checkpoint) {
    kept.addLast(checkpoint);
    if (kept.size() > MAX_RETAINED) {
      kept.removeFirst();
    }
  }

  synchronized Optional<Checkpoint> newest() {
    return Optional.ofNullable(kept.peekLast());
  }

  /** Returns the checkpoint at {@code index}, if it is still retained. */
  synchronized Optional<Checkpoint> at(long index, int form) {
    return kept.stream().filter(each -> each.index() == index && each.form() == form).findFirst();
  }
}
