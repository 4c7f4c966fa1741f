package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.engine.Voters;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A leader's log and group. Only the methods that a test overrides may be called. */
class FakeLeaderLog implements ClusterLog, Voters {
  static final Member SELF = new Member(1, 0);

  @Override
  public Member self() {
    return SELF;
  }

  @Override
  public Member leader() {
    return SELF;
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public long appliedIndex() {
    return 1;
  }

  @Override
  public boolean hasRoom() {
    return true;
  }

  @Override
  public DiskSpeed diskSpeed() {
    return DiskSpeed.UNKNOWN;
  }

  @Override
  public boolean isDiskStalled() {
    return false;
  }

  @Override
  public boolean isReady() {
    return hasRoom();
  }

  @Override
  public String nameOf(Member member) {
    return member.toString();
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    throw new AssertionError(command);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    throw new AssertionError("nothing is read");
  }

  @Override
  public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
    throw new AssertionError(peer);
  }

  @Override
  public Voters voters() {
    return this;
  }

  @Override
  public Set<Member> now() {
    throw new AssertionError("nobody asks who has a vote");
  }

  @Override
  public void change(Set<Member> to, Consumer<@Nullable String> done) {
    throw new AssertionError(to);
  }

  @Override
  public @Nullable String transfer(Member to) {
    throw new AssertionError(to);
  }

  @Override
  public boolean reaches(Member peer) {
    return true;
  }
}
