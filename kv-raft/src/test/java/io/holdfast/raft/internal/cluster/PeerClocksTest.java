package io.holdfast.raft.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
  private static final Member SELF = new Member(1, 0);
  private static final Member TWO = new Member(2, 0);
  private static final Member THREE = new Member(3, 0);
  private static final Set<Member> PEERS = Set.of(TWO, THREE);
  private static final Set<Member> VOTERS = Set.of(SELF, TWO, THREE);
  private static final long OLD_RELEASE = -1;

  /** The clocks of the connected peers. This node's shows 900. */
  private final Map<Member, Long> times = new HashMap<>();

  private final List<PeerQuestion> questions = new ArrayList<>();
  private long nanos;
  private final PeerClocks clocks =
      new PeerClocks(
          new Clock() {
            @Override
            public long nanos() {
              return nanos;
            }

            @Override
            public Instant wallTime() {
              return Instant.EPOCH.plusNanos(900);
            }
          },
          times::containsKey,
          (peer, question) -> CompletableFuture.completedFuture(answer(peer, question)));

  private Answer answer(Member peer, PeerQuestion question) {
    questions.add(PeerQuestion.read(question.encode()));
    Answer answer =
        question instanceof PeerQuestion.GetClock
            ? new Answer.Time(new WallTime(times.get(peer)))
            : new Answer.Done();
    return times.get(peer) == OLD_RELEASE
        ? new Answer.Refused(true, "not supported")
        : PeerQuestion.answer(PeerQuestion.encode(answer));
  }

  @Test
  void shouldKnowTheTimeOnceAMajorityHasAnswered() {
    clocks.poll(PEERS);
    assertNull(clocks.majorityTime(SELF, VOTERS));
    assertEquals(new WallTime(900), clocks.majorityTime(SELF, Set.of(SELF)));

    times.put(TWO, 100L);
    clocks.poll(PEERS);
    assertEquals(new WallTime(100), clocks.majorityTime(SELF, VOTERS));
    assertFalse(clocks.allReport(PEERS));
    assertFalse(clocks.anyIsOlder());

    times.put(THREE, 200L);
    clocks.poll(PEERS);
    assertEquals(new WallTime(200), clocks.majorityTime(SELF, VOTERS));
    assertTrue(clocks.allReport(PEERS));
  }

  @Test
  void shouldAdvanceTheClockOfAStoppedPeerAndNoticeACorrection() {
    times.put(TWO, 100L);
    clocks.poll(PEERS);
    times.put(TWO, 300L);
    for (int i = 0; i < PeerClocks.POLLS_PER_ANSWER; i++) {
      clocks.poll(PEERS);
    }
    times.clear();
    clocks.poll(PEERS);
    nanos += 5;

    assertEquals(new WallTime(305), clocks.majorityTime(SELF, VOTERS));
    assertEquals(4, questions.size());
  }

  @Test
  void shouldNeitherAskNorWaitForAnEarlierRelease() {
    PEERS.forEach(peer -> times.put(peer, OLD_RELEASE));
    clocks.poll(PEERS);

    assertEquals(new WallTime(900), clocks.majorityTime(SELF, VOTERS));
    assertFalse(clocks.allReport(PEERS));
    assertTrue(clocks.anyIsOlder());
    assertFalse(questions.contains(new PeerQuestion.GetClock()));
  }
}
