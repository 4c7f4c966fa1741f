package io.holdfast.raft.internal.engine;

import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and changes the Raft voter set on the leader (guarantee G32). Thread-safe. */
public interface Voters {
  /** Returns the voters, or an empty set if this node is not leader. */
  Set<Member> now();

  /**
   * Like {@link #now}, but never waits for a lock. Returns the voters of the last configuration
   * that has reached this node's log, which can be one change behind.
   */
  default Set<Member> logged() {
    return now();
  }

  /**
   * Changes the voters by joint consensus after new nodes have caught up (Raft dissertation,
   * sections 4.2.1 and 4.3). Only one change may run at a time.
   *
   * @param done receives the error, or null on success, once on a JRaft thread
   */
  void change(Set<Member> to, Consumer<@Nullable String> done);

  /** Starts a leadership transfer. Returns the error, or null on success. */
  @Nullable String transfer(Member to);

  /**
   * Gives up leadership without waiting for the disk or for a lock: the leader falls silent, and
   * tells {@code successor} to start an election. If that fails, the other {@code followers} start
   * theirs early. Returns false if there was no leadership to give up.
   */
  default boolean resign(Member successor, Set<Member> followers) {
    return false;
  }

  /** Returns whether {@code peer} is connected, and starts connecting if not. */
  boolean reaches(Member peer);

  /** Returns the other node whose heartbeats are arriving, even if it is not reachable, or null. */
  default @Nullable Member activeLeader() {
    return null;
  }
}
