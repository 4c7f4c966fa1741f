package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.List;

/**
 * Tells a leader which followers form a majority with it alone: the other two of exactly three
 * voters, while no membership change is under way. Thread-safe, without any lock of JRaft.
 */
final class ThreeVoters {
  private final PeerId self;
  private long term;
  private List<PeerId> partners = List.of();
  private int changes;

  ThreeVoters(PeerId self) {
    this.self = self;
  }

  /** Call once this node has committed an entry as the leader of {@code newTerm}. */
  synchronized void leading(long newTerm, List<PeerId> voters) {
    term = newTerm;
    committed(voters);
  }

  /** Call with the new voters when a joint configuration is applied, before the change ends. */
  synchronized void committed(List<PeerId> voters) {
    partners =
        voters.size() == 3 && voters.contains(self)
            ? voters.stream().filter(each -> !each.equals(self)).toList()
            : List.of();
  }

  synchronized void changeStarted() {
    changes++;
  }

  synchronized void changeEnded() {
    changes--;
  }

  /** Returns those followers, or none. The caller must check that it still leads in that term. */
  synchronized List<PeerId> partnersIn(long currentTerm) {
    return currentTerm == term && changes == 0 ? partners : List.of();
  }
}
