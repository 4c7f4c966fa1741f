package io.holdfast.raft.cluster;

import io.holdfast.raft.cluster.PeerQuestion.Answer;
import io.holdfast.raft.engine.Member;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership from a node with a full disk, which would reject writes for the whole
 * cluster, to a voter with free space if there is one (guarantee G15). Nodes being removed are
 * excluded because they may be stopped at any time. Calls to {@link #poll} must not overlap.
 */
final class FullDiskLeaderTransfer {
  private static final Logger logger = LoggerFactory.getLogger(FullDiskLeaderTransfer.class);

  /**
   * In polls, at five per second. The initial delay lets a snapshot free space; retries are spaced
   * out because transfers stall writes.
   */
  private static final int FIRST_POLL = 5;

  private static final int POLLS_BETWEEN_ATTEMPTS = 25;

  private final AddressBook book;
  private final ClusterLog log;
  private final PeerClient peerClient;
  private final ClusterDesk handler;
  private final AtomicBoolean busy = new AtomicBoolean();
  private int polls; // confined to poll()

  FullDiskLeaderTransfer(
      AddressBook book, ClusterLog log, PeerClient peerClient, ClusterDesk handler) {
    this.book = book;
    this.log = log;
    this.peerClient = peerClient;
    this.handler = handler;
  }

  /** Starts a transfer if one is due. Call a few times a second. */
  void poll() {
    if (!log.leads() || log.hasRoom()) {
      polls = 0;
      return;
    }
    if (++polls % POLLS_BETWEEN_ATTEMPTS == FIRST_POLL && busy.compareAndSet(false, true)) {
      var unused =
          peerClient
              .health(others())
              .thenCompose(this::transferToNodeWithSpace)
              .whenComplete((done, failure) -> busy.set(false));
    }
  }

  private Set<Member> others() {
    var others = new HashSet<>(log.voters().now());
    others.retainAll(book.members());
    others.remove(log.self());
    return others;
  }

  private CompletableFuture<Answer> transferToNodeWithSpace(Map<Member, Answer.Health> others) {
    return others.entrySet().stream()
        .filter(each -> each.getValue().room())
        // The most up-to-date node can take over soonest.
        .max(Comparator.comparingLong(each -> each.getValue().applied()))
        .map(
            each -> {
              logger.warn(
                  "The leader's disk is full; transferring leadership to {}, which has free space",
                  log.nameOf(each.getKey()));
              return handler.transferLeadership(each.getKey());
            })
        .orElseGet(
            () ->
                CompletableFuture.completedFuture(
                    new Answer.Refused(false, "no other node has free disk space")));
  }
}
