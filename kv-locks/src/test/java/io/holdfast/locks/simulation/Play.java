package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the processes of a {@link Fleet} do with one recipe, and what the log must show of it. */
interface Play {
  /** Runs one turn on a thread of {@code member}. The next turn follows, whatever the outcome. */
  CompletableFuture<?> turn(Fleet.Member member);

  /** Starts the work that must complete once the faults have ended. */
  List<CompletableFuture<?>> finale(List<Fleet.Member> living);

  /** Receives one log entry's writes to the lock bucket, before any client is notified. */
  default void changed(List<Entry> changes) {}

  /** Checks the state after the finale, while the clients are still open. */
  default void settled(List<Fleet.Member> living) {}

  /** Checks the results at the end of the schedule. */
  default void judge() {}

  /** Whether {@code key} may be there when every client has been closed. */
  default boolean mayStay(String key) {
    return false;
  }
}
