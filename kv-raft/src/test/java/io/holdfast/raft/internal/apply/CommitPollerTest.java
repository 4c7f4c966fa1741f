package io.holdfast.raft.internal.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommitPollerTest {
  private final CommitNotifier leader = new CommitNotifier();
  private final List<PeerAnswer> requests = new ArrayList<>();
  private final List<LogPosition> learned = new ArrayList<>();
  private boolean needed = true;
  private final CommitPoller follower =
      new CommitPoller(
          this::ask,
          (from, term, index) -> learned.add(new LogPosition(term, index)),
          () -> needed);

  @BeforeEach
  void follow() {
    follower.follow(new Member(1, 0), 2);
  }

  @Test
  void shouldReportEachCommitWithOnlyOnePollInFlight() {
    follower.received(new LogPosition(2, 5));
    follower.received(new LogPosition(2, 6));
    leader.committed(new LogPosition(2, 4));
    assertEquals(1, requests.size());
    assertEquals(List.of(), learned);

    leader.committed(new LogPosition(2, 5));
    leader.committed(new LogPosition(2, 6));
    assertEquals(List.of(new LogPosition(2, 5), new LogPosition(2, 6)), learned);
    assertEquals(2, requests.size());
  }

  @Test
  void shouldPollAgainForEntriesThatArriveAfterTheirCommit() {
    leader.committed(new LogPosition(2, 6));
    follower.received(new LogPosition(2, 5));
    follower.received(new LogPosition(2, 6));

    assertEquals(2, learned.size());
  }

  @Test
  void shouldSendNoPollUntilACommitNotificationIsNeeded() {
    needed = false;
    follower.received(new LogPosition(2, 6));
    assertEquals(0, requests.size());

    needed = true;
    follower.applied(new LogPosition(2, 5));
    assertEquals(1, requests.size());
  }

  @Test
  void shouldIgnoreACommitOfALaterTerm() {
    follower.received(new LogPosition(2, 5));
    leader.committed(new LogPosition(3, 5));

    assertEquals(List.of(), learned);
  }

  @Test
  void shouldPollALeaderOfAnOlderReleaseOnlyOncePerRaftTerm() {
    follower.received(new LogPosition(2, 5));
    requests.get(0).answered(new byte[] {1, 2, 0});
    follower.received(new LogPosition(2, 6));
    assertEquals(1, requests.size());

    follower.follow(new Member(3, 0), 3);
    follower.received(new LogPosition(3, 7));
    assertEquals(2, requests.size());
  }

  @Test
  void shouldRetryLostPollsAndLimitHowManyTheLeaderRetains() {
    for (int i = 0; i < 1000; i++) {
      follower.received(new LogPosition(2, i + 1));
      requests.get(i).lost("timed out");
    }
    leader.committed(new LogPosition(2, 1000));

    assertEquals(CommitNotifier.MAX_REQUESTS, learned.size());
  }

  private void ask(Member to, byte[] request, Duration timeout, PeerAnswer answer) {
    requests.add(answer);
    leader.handle(request, answer::answered);
  }
}
