package io.holdfast.raft.internal.disk;

import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.apply.SnapshotTrigger.SnapshotAction;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Reclaims space on a full disk by taking a snapshot and compacting the log (guarantee G15). The
 * first attempt is immediate; later ones back off exponentially. Confined to the tick task, except
 * for the atomic flag.
 */
public final class SpaceReclaimer {
  private static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

  private final Clock clock;
  private final BooleanSupplier hasRoom;
  private final SnapshotAction reclaim;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private Duration wait = Duration.ZERO;
  private long last;

  public SpaceReclaimer(Clock clock, BooleanSupplier hasRoom, SnapshotAction reclaim) {
    this.clock = clock;
    this.hasRoom = hasRoom;
    this.reclaim = reclaim;
  }

  /** Starts an attempt if one is due. Call several times a second. */
  public void poll() {
    if (hasRoom.getAsBoolean()) {
      wait = Duration.ZERO;
      return;
    }
    long now = clock.nanos();
    boolean due = wait.isZero() || now - last >= wait.toNanos();
    if (due && inFlight.compareAndSet(false, true)) {
      last = now;
      wait = nextBackoff();
      reclaim.start(() -> inFlight.set(false));
    }
  }

  private Duration nextBackoff() {
    var twice = wait.multipliedBy(2);
    return wait.isZero() ? INITIAL_BACKOFF : Durations.min(twice, MAX_BACKOFF);
  }
}
