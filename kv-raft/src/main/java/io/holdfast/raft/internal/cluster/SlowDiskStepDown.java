package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Makes a leader with a slow disk step down (guarantee G33). It sends nothing more in its term, and
 * tells the most up-to-date follower to start an election. If that one cannot win, the others
 * proceed as if the leader had crashed. Unlike a transfer, this works during a membership change.
 *
 * <p>Nothing here may wait for the disk or for a lock of JRaft, which holds its locks while it
 * reads the log. Calls to {@link #poll} must not overlap.
 */
final class SlowDiskStepDown {
  private static final Log logger = Log.of(SlowDiskStepDown.class);

  /** Right after a process pause, a single poll can find a sync that only seems slow. */
  private static final int SLOW_POLLS = 2;

  private final AddressBook book;
  private final ClusterLog log;
  private final PeerClient peerClient;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Confined to {@link #poll}. */
  private long slowPolls;

  SlowDiskStepDown(AddressBook book, ClusterLog log, PeerClient peerClient) {
    this.book = book;
    this.log = log;
    this.peerClient = peerClient;
  }

  /** Steps down if that is due. Call a few times a second. */
  void poll() {
    slowPolls = log.diskSpeed() == DiskSpeed.SLOW ? slowPolls + 1 : 0;
    // Unlike leads(), this includes a leader whose disk keeps it from applying its first entry.
    Set<Member> voters = slowPolls >= SLOW_POLLS ? log.voters().logged() : Set.of();
    if (voters.isEmpty() || !busy.compareAndSet(false, true)) {
      return;
    }
    // Nodes that are being removed do not count, because they may be stopped at any time.
    var others = new HashSet<>(voters);
    others.retainAll(book.members());
    others.remove(log.self());
    var _ =
        peerClient
            .health(others)
            .thenApply(health -> resign(health, voters.size()))
            .whenComplete((resigned, failure) -> {
              busy.set(false);
              if (failure == null && resigned) {
                // Last, because the log file may be on the same disk.
                logger.warn(
                    "The leader's disk is slow; stepping down so that another node is elected");
              }
            });
  }

  /**
   * Steps down only if the other nodes with fast disks form a majority, since no other leader could
   * commit faster otherwise. While a call of the leader is blocked, any disk that is not slow
   * counts. A node that does not report its speed never counts. The gap between the two ratings
   * keeps leadership from circling among equal disks.
   */
  private boolean resign(Map<Member, Answer.Health> others, int voters) {
    boolean stalled = log.isDiskStalled();
    List<Member> better =
        others.entrySet().stream()
            .filter(each ->
                each.getValue().disk() == DiskSpeed.FAST
                    || (stalled && each.getValue().disk() == DiskSpeed.MODERATE))
            .sorted(
                Map.Entry.comparingByValue(Comparator.comparingLong(health -> -health.applied())))
            .map(Map.Entry::getKey)
            .toList();
    return better.size() > voters / 2 && log.voters().resign(better.get(0), others.keySet());
  }
}
