package io.holdfast.raft.cluster;

import io.holdfast.raft.cluster.PeerQuestion.Answer;
import io.holdfast.raft.engine.Member;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a disk that would hold up the whole cluster: a full one (guarantee
 * G15) or a slow one (guarantee G33). Nodes being removed are excluded because they may be stopped
 * at any time. Calls to {@link #poll} must not overlap.
 */
final class DiskLeaderTransfer {
  private static final Logger logger = LoggerFactory.getLogger(DiskLeaderTransfer.class);

  /** In polls, at five per second. The delay lets a snapshot free space. */
  private static final int FULL_POLLS = 5;

  /** Right after a process pause, a single poll can find a sync that only seems slow. */
  private static final int SLOW_POLLS = 2;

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
  private long slowPolls;

  DiskLeaderTransfer(AddressBook book, ClusterLog log, PeerClient peerClient, ClusterDesk handler) {
    this.book = book;
    this.log = log;
    this.peerClient = peerClient;
    this.handler = handler;
  }

  /** Starts a transfer if one is due. Call a few times a second. */
  void poll() {
    boolean leads = log.leads();
    fullPolls = leads && !log.hasRoom() ? fullPolls + 1 : 0;
    slowPolls = leads && log.diskSpeed() == DiskSpeed.SLOW ? slowPolls + 1 : 0;
    boolean full = fullPolls >= FULL_POLLS;
    if (pollsToSkip.getAndUpdate(left -> Math.max(0, left - 1)) > 0
        || !(full || slowPolls >= SLOW_POLLS)) {
      return;
    }
    Set<Member> voters = log.voters().now();
    var others = new HashSet<>(voters);
    others.retainAll(book.members());
    others.remove(log.self());
    if (busy.compareAndSet(false, true)) {
      var unused =
          peerClient
              .health(others)
              .thenAccept(
                  health -> {
                    if (full) {
                      transfer(health, "full");
                    } else {
                      leaveSlowDisk(health, voters.size());
                    }
                  })
              .whenComplete((done, failure) -> busy.set(false));
    }
  }

  /** Without a majority of fast disks, commits stay slow and so would the election be. */
  private void leaveSlowDisk(Map<Member, Answer.Health> others, int voters) {
    var fast = new HashMap<>(others);
    fast.values().removeIf(health -> health.disk() != DiskSpeed.FAST);
    if (fast.size() > voters / 2) {
      transfer(fast, "slow");
    }
  }

  private void transfer(Map<Member, Answer.Health> candidates, String problem) {
    // The most up-to-date node can take over soonest.
    Comparator<Answer.Health> preference =
        Comparator.comparing((Answer.Health each) -> each.disk() != DiskSpeed.SLOW)
            .thenComparingLong(Answer.Health::applied);
    candidates.entrySet().stream()
        .filter(each -> each.getValue().room())
        .max(Map.Entry.comparingByValue(preference))
        .ifPresent(
            each -> {
              pollsToSkip.set(POLLS_BETWEEN_ATTEMPTS);
              logger.warn(
                  "The leader's disk is {}; transferring leadership to {}",
                  problem,
                  log.nameOf(each.getKey()));
              var unused = handler.transferLeadership(each.getKey());
            });
  }
}
