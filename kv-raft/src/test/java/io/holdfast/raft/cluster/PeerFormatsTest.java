package io.holdfast.raft.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.cluster.PeerQuestion.Answer;
import io.holdfast.raft.engine.Member;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerFormatsTest {
  private static final Set<Member> PEERS = Set.of(new Member(2, 0));
  private static final Answer OLD = new Answer.Refused(true, "not supported");

  private boolean connected = true;
  private CompletableFuture<Answer> answer = CompletableFuture.completedFuture(new Answer.Done());
  private int requests;
  private final PeerFormats formats =
      new PeerFormats(
          peer -> connected,
          (peer, question) -> {
            requests++;
            return answer;
          });

  private boolean upgradedAfter(int polls) {
    for (int i = 0; i < polls; i++) {
      formats.poll(PEERS);
    }
    return formats.allUpgraded(PEERS);
  }

  private void restart(Answer next) {
    connected = false;
    formats.poll(PEERS);
    connected = true;
    answer = CompletableFuture.completedFuture(next);
  }

  @Test
  void shouldRequireAnAnswerFromEveryMember() {
    answer = new CompletableFuture<>();
    assertFalse(upgradedAfter(100));
    answer.complete(new Answer.Done());
    assertTrue(upgradedAfter(1));
    assertFalse(formats.allUpgraded(Set.of(new Member(2, 1))));
  }

  @Test
  void shouldKeepTheAnswerOfAPausedOrStoppedPeer() {
    assertTrue(upgradedAfter(2));
    answer = CompletableFuture.failedFuture(new UnavailableException("no answer"));
    assertTrue(upgradedAfter(100));
    connected = false;
    assertTrue(upgradedAfter(100));
  }

  @Test
  void shouldFollowARollbackAndAnUpgrade() {
    assertTrue(upgradedAfter(2));
    restart(OLD);
    assertFalse(upgradedAfter(2));
    restart(new Answer.Done());
    assertTrue(upgradedAfter(2));
  }

  @Test
  void shouldDetectAnUnnoticedRollbackWithFewRequests() {
    assertTrue(upgradedAfter(2));
    answer = CompletableFuture.completedFuture(OLD);
    assertFalse(upgradedAfter(PeerFormats.POLLS_PER_ANSWER));
    assertEquals(2, requests);
  }
}
