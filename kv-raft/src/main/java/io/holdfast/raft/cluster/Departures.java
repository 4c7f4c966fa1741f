package io.holdfast.raft.cluster;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.raft.cluster.PeerQuestion.Answer;
import io.holdfast.raft.engine.Member;
import java.util.HashSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Waits until removed nodes have lost their votes and can be stopped safely. Thread-safe, but calls to {@link #look} must not overlap.
 */
final class Departures {
  /**
 * 30 seconds at five polls per second.
 */
  private static final int MOST_LOOKS = 150;

  private static final class Departure {
    final int number;
    final CompletableFuture<Void> over = new CompletableFuture<>();
    int looks; // confined to poll()

    Departure(int number) {
      this.number = number;
    }
  }

  private final ClusterLog log;
  private final Asking asking;
  private final ClusterDesk desk;
  private final Queue<Departure> awaited = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile boolean closed;

  Departures(ClusterLog log, Asking asking, ClusterDesk desk) {
    this.log = log;
    this.asking = asking;
    this.desk = desk;
  }

  /**
 * Completes when the node is no longer a voter, or fails after 30 seconds.
 */
  CompletableFuture<Void> of(int number) {
    var departure = new Departure(number);
    awaited.add(departure);
    if (closed) {
      giveUp();
    }
    return departure.over;
  }

  /**
 * Fails all pending waits.
 */
  void close() {
    closed = true;
    giveUp();
  }

  private void giveUp() {
    for (Departure each : awaited) {
      fail(each, "this node was closed while waiting");
    }
  }

  private void fail(Departure departure, String why) {
    awaited.remove(departure);
    departure.over.completeExceptionally(
        new IndeterminateException(
            ("the node is being removed but may still be a voter (%s): keep it running until " + "it disappears from the cluster status")
                .formatted(why)));
  }

  private void succeed(Departure departure) {
    awaited.remove(departure);
    departure.over.complete(null);
  }

  /**
 * Checks the leader's voter set. Call a few times a second.
 */
  void look() {
    for (Departure each : awaited) {
      if (++each.looks > MOST_LOOKS) {
        fail(each, "timed out after 30 s");
      }
    }
    Member leader = log.leader();
    if (awaited.isEmpty() || leader == null || !busy.compareAndSet(false, true)) {
      return;
    }
    CompletableFuture<Answer> asked =
        leader.equals(log.self())
            ? CompletableFuture.completedFuture(desk.health())
            : asking.ask(leader, new PeerQuestion.HowAreYou());
    var unused =
        asked.handle(
            (answer, failure) -> {
              if (answer instanceof Answer.Health health && !health.voters().isEmpty()) {
                told(health);
              }
              busy.set(false);
              return answer;
            });
  }

  private void told(Answer.Health health) {
    var voters = new HashSet<>(health.voters());
    voters.addAll(health.coming());
    for (Departure each : awaited) {
      if (voters.stream().noneMatch(voter -> voter.number() == each.number)) {
        succeed(each);
      }
    }
  }
}
