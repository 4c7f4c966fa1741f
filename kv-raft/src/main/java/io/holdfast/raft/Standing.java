package io.holdfast.raft;

import java.util.function.Function;
import io.holdfast.raft.engine.Member;
import org.jspecify.annotations.Nullable;

/**
 * This node's view of the current leader. Written by the apply thread and readable from any.
 */
final class Standing {
  /**
 * The leader, or null if unknown, and the highest term that had a known leader.
 */
  private record Known(@Nullable Member leader, long term) {}

  private final Member self; private final Function<Member, String> names;
  private volatile Known known = new Known(null, 0);

  
  Standing(Member self, Function<Member, String> names) { this.names = names;
    this.self = self;
  }

  
  void learn(Member leader, long term) {
    known = new Known(leader, term);
  }

  
  void forget() {
    known = new Known(null, known.term());
  }

  
  Member self() {
    return self;
  }

  
  @Nullable Member leader() {
    return known.leader();
  }

  /**
 * Returns the highest term in which a leader was known.
 */
  long term() {
    return known.term();
  }

  /**
 * Returns whether this node is leader and has applied all entries of earlier terms.
 */
  boolean leads() {
    return leadingTerm() != 0;
  }

  
  boolean leadsIn(long term) {
    return term != 0 && leadingTerm() == term;
  }

  /**
 * Returns the current term if this node is leader, otherwise 0.
 */
  long leadingTerm() {
    Known now = known;
    return self.equals(now.leader()) ? now.term() : 0;
  }

/** Returns a member's configured name, for messages. */ String nameOf(Member member) { return names.apply(member); }
}
