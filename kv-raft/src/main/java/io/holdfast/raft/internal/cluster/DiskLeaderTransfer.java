package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Transfers leadership away from a full disk (guarantee G15). Nodes being removed do not count
 * because they may be stopped at any time. Calls to {@link #poll} must not overlap.
 */
final class DiskLeaderTransfer {
  private static final Log logger = Log.of(DiskLeaderTransfer.class);

  /** In polls, at five per second. The delay lets a snapshot free space. */
  private static final int FULL_POLLS = 5;

  /** Transfers are spaced out because they stall writes. */
  private static final int POLLS_BETWEEN_ATTEMPTS = 25;

  private final AddressBook book;
  private final ClusterLog log;
  private final PeerClient peerClient;
  private final ClusterDesk handler;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicInteger pollsToSkip = new AtomicInteger();

  // Confined to poll().
  private long fullPolls;

  DiskLeaderTransfer(AddressBook book, ClusterLog log, PeerClient peerClient, ClusterDesk handler) {
    this.book = book;
    this.log = log;
    this.peerClient = peerClient;
    this.handler = handler;
  }

  /** Moves leadership if that is due. Call a few times a second. */
  void poll() {
    fullPolls = log.leads() && !log.hasRoom() ? fullPolls + 1 : 0;
    boolean full =
        pollsToSkip.getAndUpdate(left -> Math.max(0, left - 1)) == 0 && fullPolls >= FULL_POLLS;
    Set<Member> voters = full ? log.voters().now() : Set.of();
    if (voters.isEmpty()) {
      return;
    }
    var others = new HashSet<>(voters);
    others.retainAll(book.members());
    others.remove(log.self());
    if (busy.compareAndSet(false, true)) {
      var _ =
          peerClient
              .health(others)
              .thenAccept(this::transfer)
              .whenComplete((done, failure) -> busy.set(false));
    }
  }

  private void transfer(Map<Member, Answer.Health> candidates) {
    // The most up-to-date node can take over soonest.
    Comparator<Answer.Health> preference =
        Comparator.comparing((Answer.Health each) -> each.disk() != DiskSpeed.SLOW)
            .thenComparingLong(Answer.Health::applied);
    candidates.entrySet().stream()
        .filter(each -> each.getValue().room())
        .max(Map.Entry.comparingByValue(preference))
        .ifPresent(each -> {
          pollsToSkip.set(POLLS_BETWEEN_ATTEMPTS);
          logger.warn(
              "The leader's disk is full; transferring leadership to {}",
              log.nameOf(each.getKey()));
          var _ = handler.transferLeadership(each.getKey());
        });
  }
}
