package io.holdfast.locks.simulation;

import io.holdfast.kv.Entry;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the processes of a {@link Fleet} do with one recipe, and what the log must show of it. */
interface Play {
  /** One thread of {@code member} does something, whatever comes of it; the next turn follows. */
  CompletableFuture<?> turn(Fleet.Member member);

  /** What has to come to an end once all faults have. */
  List<CompletableFuture<?>> finale(List<Fleet.Member> living);

  /** What one log entry has written to the bucket of the locks, before any client hears of it. */
  default void changed(List<Entry> changes) {}

  /** Checks the state after the finale, while the clients are still open. */
  default void settled(List<Fleet.Member> living) {}

  /** Everything is over; looks at what came of it. */
  default void judge() {}

  /** Whether {@code key} may be there when every client has been closed. */
  default boolean mayStay(String key) {
    return false;
  }
}
