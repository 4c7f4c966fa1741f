package io.holdfast.raft.internal.node;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.raft.internal.apply.LeaderState;
import io.holdfast.raft.internal.cluster.ClusterLog;
import io.holdfast.raft.internal.cluster.DiskSpeed;
import io.holdfast.raft.internal.disk.SyncMonitor;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.engine.Voters;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the replicated log for membership management. Thread-safe.
 *
 * @param applied supplies the last applied index
 * @param room supplies whether the log has space to grow
 * @param caughtUp supplies whether the node has been up to date since it started
 * @param group available only after the group has opened
 */
public record ClusterLogAdapter(
    CommandLog log,
    LeaderState leaderState,
    LongSupplier applied,
    BooleanSupplier room,
    BooleanSupplier caughtUp,
    SyncMonitor disk,
    Supplier<ConsensusGroup> group)
    implements ClusterLog {
  @Override
  public Member self() {
    return leaderState.self();
  }

  @Override
  public @Nullable Member leader() {
    return leaderState.leader();
  }

  @Override
  public long term() {
    return leaderState.term();
  }

  @Override
  public long appliedIndex() {
    return applied.getAsLong();
  }

  @Override
  public boolean hasRoom() {
    return room.getAsBoolean();
  }

  @Override
  public DiskSpeed diskSpeed() {
    return disk.speed();
  }

  @Override
  public boolean isDiskStalled() {
    return disk.isStalled();
  }

  @Override
  public boolean isReady() {
    return hasRoom() && caughtUp.getAsBoolean() && log.writeRefusal().isEmpty();
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return log.submit(command);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return log.readBarrier();
  }

  @Override
  public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
    group.get().ask(peer, request, timeout, answer);
  }

  @Override
  public Voters voters() {
    return group.get().voters().orElseThrow();
  }

  @Override
  public String nameOf(Member member) {
    return leaderState.nameOf(member);
  }
}
