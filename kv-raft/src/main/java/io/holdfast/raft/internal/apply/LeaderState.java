package io.holdfast.raft.internal.apply;

import io.holdfast.raft.internal.engine.Member;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** This node's view of the current leader. Written by the apply thread and readable from any. */
public final class LeaderState {
  /** The leader, or null if unknown, and the highest term that had a known leader. */
  private record Known(@Nullable Member leader, long term) {}

  private final Member self;
  private final Function<Member, String> names;
  private volatile Known known = new Known(null, 0);

  public LeaderState(Member self, Function<Member, String> names) {
    this.names = names;
    this.self = self;
  }

  void setLeader(Member leader, long term) {
    known = new Known(leader, term);
  }

  void clearLeader() {
    known = new Known(null, known.term());
  }

  public Member self() {
    return self;
  }

  public @Nullable Member leader() {
    return known.leader();
  }

  /** Returns the highest term in which a leader was known. */
  public long term() {
    return known.term();
  }

  /** Returns whether this node is leader and has applied all entries of earlier terms. */
  public boolean isLeader() {
    return leaderTerm() != 0;
  }

  public boolean isLeaderIn(long term) {
    return term != 0 && leaderTerm() == term;
  }

  /** Returns the current term if this node is leader, otherwise 0. */
  long leaderTerm() {
    Known now = known;
    return self.equals(now.leader()) ? now.term() : 0;
  }

  /** Returns a member's configured name, for messages. */
  public String nameOf(Member member) {
    return names.apply(member);
  }
}
