package io.holdfast.raft.internal.apply;

import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to report when an entry that this follower has received is committed. JRaft
 * reports that only with the next entry or heartbeat, which would delay watches and lock grants on
 * a quiet cluster. Heartbeats remain the fallback, so a failed request is not retried.
 *
 * <p>Thread-safe. One request per term is in flight, and the group is called outside the monitor.
 */
final class CommitPoller {
  /** See {@link ConsensusGroup#ask}. */
  interface Sender {
    void ask(Member leader, byte[] request, Duration timeout, PeerAnswer answer);
  }

  /** See {@link ConsensusGroup#learnCommitted}. */
  interface Learner {
    void committed(Member leader, long term, long index);
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Sender sender;
  private final Learner learner;
  private final BooleanSupplier needed;

  private @Nullable Member leader;
  private long term;
  private LogPosition received = LogPosition.NONE;

  /** The last position that was requested or applied. */
  private LogPosition covered = LogPosition.NONE;

  /** The term in which a request is in flight, or whose leader cannot answer one. */
  private long blockedTerm;

  /**
   * Creates a poller. {@code needed} tells, under the monitor, whether a request is worth sending
   * now.
   */
  CommitPoller(Sender sender, Learner learner, BooleanSupplier needed) {
    this.sender = sender;
    this.learner = learner;
    this.needed = needed;
  }

  /** Creates a poller for {@code group}, which supplies null until it has opened. */
  static CommitPoller on(Supplier<@Nullable ConsensusGroup> group, BooleanSupplier needed) {
    return new CommitPoller(
        (leader, request, timeout, answer) ->
            Objects.requireNonNull(group.get()).ask(leader, request, timeout, answer),
        (leader, term, index) ->
            Objects.requireNonNull(group.get()).learnCommitted(leader, term, index),
        () -> group.get() != null && needed.getAsBoolean());
  }

  synchronized void follow(Member newLeader, long newTerm) {
    leader = newLeader;
    term = newTerm;
  }

  /** Reports the last entry of an append request, with the sender's term. */
  void received(LogPosition entry) {
    synchronized (this) {
      received = entry;
    }
    poll();
  }

  void applied(LogPosition entry) {
    synchronized (this) {
      if (entry.isAfter(covered)) {
        covered = entry;
      }
    }
    poll();
  }

  void poll() {
    Request request;
    synchronized (this) {
      boolean due = received.term() == term && term != blockedTerm && received.isAfter(covered);
      if (!due || leader == null || !needed.getAsBoolean()) {
        return;
      }
      request = new Request(leader, received);
      covered = received;
      blockedTerm = term;
    }
    sender.ask(request.to, request.position.encode(), TIMEOUT, request);
  }

  private synchronized void unblock(long requestTerm) {
    if (blockedTerm == requestTerm) {
      blockedTerm = 0;
    }
  }

  private final class Request implements PeerAnswer {
    final Member to;
    final LogPosition position;

    Request(Member to, LogPosition position) {
      this.to = to;
      this.position = position;
    }

    @Override
    public void answered(byte[] answer) {
      LogPosition entry = LogPosition.decode(answer);
      // An entry of a later term may have replaced the requested one.
      if (entry.term() == position.term()) {
        unblock(position.term());
        learner.committed(to, entry.term(), entry.index());
        poll();
      }
    }

    @Override
    public void notSent(String reason) {
      unblock(position.term());
    }

    @Override
    public void lost(String reason) {
      unblock(position.term());
    }
  }
}
