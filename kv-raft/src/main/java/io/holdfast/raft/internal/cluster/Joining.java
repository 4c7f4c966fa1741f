package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.engine.PeerAsk;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Obtains the cluster's permission before a new node participates in Raft. A token admits one
 * directory, so a node that has lost its votes and log cannot reuse its identity (guarantee G13).
 */
public final class Joining {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private Joining() {}

  /**
   * Polls the nodes listed in the token until one gives a final response.
   *
   * @param claim this node's directory ID
   * @throws DirectoryRefusedException if the cluster rejects the node
   * @throws UnavailableException if {@code wait} elapses first
   */
  public static void await(PeerLink link, JoinToken token, long claim, Duration wait) {
    long end = System.nanoTime() + wait.toNanos();
    String last = "no other node was reached";
    try {
      while (System.nanoTime() < end) {
        for (ClusterNode node : token.roster().nodes()) {
          if (node.equals(token.self()) || !link.isConnected(node.member().endpoint())) {
            continue;
          }
          Answer answer = ask(link, node.member(), token.self().member(), claim);
          if (answer instanceof Answer.Done) {
            return;
          }
          if (answer instanceof Answer.Refused refused) {
            last = node.name() + ": " + refused.why();
            if (refused.forGood()) {
              throw new DirectoryRefusedException("this node may not join the cluster: " + last);
            }
          }
        }
        TimeUnit.NANOSECONDS.sleep(RETRY_DELAY.toNanos()); // allow time to connect
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while joining the cluster", e);
    }
    throw new UnavailableException(
        ("could not join the cluster within %s s: %s. Check that it has a leader, and start this node"
                + " again. If its nodes have changed or moved since the join token was printed, get a"
                + " new one with 'holdfast cluster heal %s'")
            .formatted(wait.toSeconds(), last, token.self().name()));
  }

  private static Answer ask(PeerLink link, Member whom, Member self, long claim)
      throws InterruptedException {
    BlockingQueue<Answer> told = new ArrayBlockingQueue<>(1);
    PeerAsk.ask(
        link,
        whom,
        new PeerQuestion.MayJoin(self, claim).encode(),
        REQUEST_TIMEOUT,
        new PeerAnswer() {
          @Override
          public void answered(byte[] answer) {
            try {
              told.add(PeerQuestion.answer(answer));
            } catch (DamagedException e) {
              told.add(new Answer.Refused(true, String.valueOf(e.getMessage())));
            }
          }

          @Override
          public void notSent(String reason) {
            told.add(new Answer.Refused(false, reason));
          }

          @Override
          public void lost(String reason) {
            told.add(new Answer.Refused(false, reason));
          }
        });
    Answer answer = told.poll(2 * REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    return answer == null ? new Answer.Refused(false, "the request timed out") : answer;
  }
}
