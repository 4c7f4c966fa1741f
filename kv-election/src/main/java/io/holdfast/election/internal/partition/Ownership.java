package io.holdfast.election.internal.partition;

import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.locks.HoldState;
import org.jspecify.annotations.Nullable;

/** Passes the terms of one partition to its work, and records whether it is owned. Thread-safe. */
final class Ownership implements TermHandler {
  private final TermHandler work;
  private final String set;
  private final WorkerListener events;
  private volatile @Nullable Leadership term;

  Ownership(TermHandler work, String set, WorkerListener events) {
    this.work = work;
    this.set = set;
    this.events = events;
  }

  boolean isOwned() {
    Leadership current = term;
    return current != null && current.isExclusive();
  }

  @Override
  public void elected(TermLoop loop, Leadership begun) {
    term = begun;
    work.elected(loop, begun);
    events.acquired(set);
    begun.onLost(reason -> events.lost(set, reason));
  }

  @Override
  public void revoked(Leadership ending, Revocation reason, Runnable afterwards) {
    work.revoked(ending, reason, afterwards);
    if (reason instanceof Revocation.Closed) {
      // Work that is saving its progress before a move must still learn that the hold has ended.
      ending.onState(
          state -> {
            if (state instanceof HoldState.Lost lost) {
              work.revoked(ending, new Revocation.Lost(lost.reason()), afterwards);
            } else if (state instanceof HoldState.Released) {
              work.revoked(ending, new Revocation.Resigned(), afterwards);
            }
          });
    }
  }

  @Override
  public boolean isWorker() {
    return work.isWorker();
  }
}
