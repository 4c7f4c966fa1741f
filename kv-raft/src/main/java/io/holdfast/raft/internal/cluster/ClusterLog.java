package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.engine.Voters;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The log operations needed for membership management. Thread-safe. */
public interface ClusterLog {
  /** Returns this node's identity. */
  Member self();

  /** Returns the leader of {@link #term}, or null if unknown. */
  @Nullable Member leader();

  /** Returns the highest term in which a leader was known. */
  long term();

  /** Returns the last applied log index. */
  long appliedIndex();

  /** Returns whether the log has disk space to grow. */
  boolean hasRoom();

  /** Returns how quickly this node syncs its log. */
  DiskSpeed diskSpeed();

  /** Returns whether a disk call is overdue now. */
  boolean isDiskStalled();

  /** Returns whether this node has disk space, reaches a leader and has caught up with it. */
  boolean isReady();

  /** See {@link io.holdfast.kv.internal.engine.log.CommandLog#submit}. */
  CompletableFuture<Outcome> submit(Command command);

  /** See {@link io.holdfast.kv.internal.engine.log.CommandLog#readBarrier}. */
  CompletableFuture<Void> readBarrier();

  /** See {@link io.holdfast.raft.internal.engine.ConsensusGroup#ask}. */
  void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer);

  /** See {@link Voters}. */
  Voters voters();

  /** Returns whether this node is leader and has applied all entries of earlier terms. */
  default boolean leads() {
    return self().equals(leader());
  }

  /** Returns a member's name for messages. */
  String nameOf(Member member);
}
