package io.holdfast.raft;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.SnapshotRule.Taker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Reclaims space on a full disk by taking a snapshot and compacting the log (guarantee G15). The first attempt is immediate; later ones back off exponentially. Confined to the tick task, except for the atomic flag.
 */
final class DiskRelief {
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  private final Clock clock;
  private final BooleanSupplier hasRoom;
  private final Taker room;
  private final AtomicBoolean underWay = new AtomicBoolean();
  private Duration wait = Duration.ZERO;
  private long last;

  
  DiskRelief(Clock clock, BooleanSupplier hasRoom, Taker room) {
    this.clock = clock;
    this.hasRoom = hasRoom;
    this.room = room;
  }

  /**
 * Starts an attempt if one is due. Call several times a second.
 */
  void look() {
    if (hasRoom.getAsBoolean()) {
      wait = Duration.ZERO;
      return;
    }
    long now = clock.nanos();
    boolean due = wait.isZero() || now - last >= wait.toNanos();
    if (due && underWay.compareAndSet(false, true)) {
      last = now;
      wait = longer();
      room.take(() -> underWay.set(false));
    }
  }

  private Duration longer() {
    var twice = wait.multipliedBy(2);
    return wait.isZero() ? FIRST_WAIT : twice.compareTo(LONGEST_WAIT) < 0 ? twice : LONGEST_WAIT;
  }
}
