package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.util.HashSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Waits until removed nodes have lost their votes and can be stopped safely. Thread-safe, but calls
 * to {@link #poll} must not overlap.
 */
final class PendingRemovals {
  /** 30 seconds at five polls per second. */
  private static final int MAX_POLLS = 150;

  private static final class Departure {
    final int number;
    final CompletableFuture<Void> over = new CompletableFuture<>();
    int polls; // confined to poll()

    Departure(int number) {
      this.number = number;
    }
  }

  private final ClusterLog log;
  private final PeerClient peerClient;
  private final ClusterDesk handler;
  private final Queue<Departure> awaited = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile boolean closed;

  PendingRemovals(ClusterLog log, PeerClient peerClient, ClusterDesk handler) {
    this.log = log;
    this.peerClient = peerClient;
    this.handler = handler;
  }

  /** Completes when the node is no longer a voter, or fails after 30 seconds. */
  CompletableFuture<Void> of(int number) {
    var departure = new Departure(number);
    awaited.add(departure);
    if (closed) {
      failAll();
    }
    return departure.over;
  }

  /** Fails all pending waits. */
  void close() {
    closed = true;
    failAll();
  }

  private void failAll() {
    for (Departure each : awaited) {
      fail(each, "this node was closed while waiting");
    }
  }

  private void fail(Departure departure, String reason) {
    awaited.remove(departure);
    departure.over.completeExceptionally(
        new IndeterminateException(
            ("the node is being removed but may still be a voter (%s): keep it running until "
                    + "it disappears from the cluster status")
                .formatted(reason)));
  }

  private void succeed(Departure departure) {
    awaited.remove(departure);
    departure.over.complete(null);
  }

  /** Checks the leader's voter set. Call a few times a second. */
  void poll() {
    for (Departure each : awaited) {
      if (++each.polls > MAX_POLLS) {
        fail(each, "timed out after 30 s");
      }
    }
    Member leader = log.leader();
    if (awaited.isEmpty() || leader == null || !busy.compareAndSet(false, true)) {
      return;
    }
    CompletableFuture<Answer> asked =
        leader.equals(log.self())
            ? CompletableFuture.completedFuture(handler.health())
            : peerClient.send(leader, new PeerQuestion.GetHealth());
    var _ =
        asked.handle((answer, failure) -> {
          if (answer instanceof Answer.Health health && !health.voters().isEmpty()) {
            onHealth(health);
          }
          busy.set(false);
          return answer;
        });
  }

  private void onHealth(Answer.Health health) {
    var voters = new HashSet<>(health.voters());
    voters.addAll(health.coming());
    for (Departure each : awaited) {
      if (voters.stream().noneMatch(voter -> voter.number() == each.number)) {
        succeed(each);
      }
    }
  }
}
