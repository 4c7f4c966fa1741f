package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.ServerMessages;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks whether commands are currently accepted. Guarded by the {@link Batcher}. */
final class WriteGate {
  private final BooleanSupplier hasSpace;

  /** The current leader's term, or 0 if there is no leader. */
  private long term;

  /** The reason for a temporary rejection, or null. */
  private @Nullable UnavailableException pause;

  /** The reason for a permanent rejection, or null. */
  private @Nullable UnavailableException end;

  WriteGate(BooleanSupplier hasSpace) {
    this.hasSpace = hasSpace;
  }

  /** Returns the reason to reject a command, ignoring load and leadership, or null. */
  @Nullable HoldfastException refusal(boolean vital) {
    if (end != null) {
      return new StoreClosedException("nothing was written: " + end.getMessage(), end);
    }
    if (pause != null) {
      return new UnavailableException("nothing was written: " + pause.getMessage(), pause);
    }
    if (!vital && !hasSpace.getAsBoolean()) {
      return new UnavailableException(
          "nothing was written: "
              + ServerMessages.DISK_FULL
              + " for the log to grow; free some "
              + "space. Deletes, releases and renewals still work");
    }
    return null;
  }

  /** Returns an exception if there is no leader, otherwise null. */
  @Nullable HoldfastException leaderless() {
    return term == 0
        ? new UnavailableException(
            "nothing was written: the cluster has no leader at the moment; try again")
        : null;
  }

  /** Returns the reason a batch cannot be retried, or null. */
  @Nullable UnavailableException blockedReason() {
    return end != null ? end : pause;
  }

  long term() {
    return term;
  }

  void setTerm(long newTerm) {
    term = newTerm;
  }

  void clearTerm() {
    term = 0;
  }

  void pause(UnavailableException cause) {
    pause = cause;
  }

  void resume() {
    pause = null;
  }

  /** Stops accepting commands, keeping the first cause. */
  void end(UnavailableException cause) {
    if (end == null) {
      end = cause;
    }
  }
}
