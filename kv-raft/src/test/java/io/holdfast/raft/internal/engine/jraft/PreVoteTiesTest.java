package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.storage.LogFixture;
import io.holdfast.raft.internal.storage.SimulatedDisk;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 2 of three has requested a pre-vote, and receives a rival's request. */
@Tag("G33")
@Timeout(60)
class PreVoteTiesTest {
  private final String group = "g" + UUID.randomUUID();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final PreVoteTies ties = new PreVoteTies(peers);
  private final List<Object> replies = new ArrayList<>();

  PreVoteTiesTest() {
    peers.answersVotes = false;
  }

  @Test
  void shouldRefuseOnlyTheFirstPreVoteOfAnEqualRivalWithAHigherId() throws Exception {
    var scope = LogFixture.scope(new SimulatedDisk());
    var storage =
        new GroupStorage(
            SegmentedLog.open(LogFixture.FOLDER, LogFixture.options(scope)),
            VoteFile.open(Path.of("/node/vote"), scope),
            SnapshotFolder.open(Path.of("/node/snapshots"), scope));
    var members = List.of(member(1), member(2), member(3));
    var settings = new GroupSettings(group, member(2), members, Duration.ofMillis(300), 1 << 20);
    var replica =
        (Replica)
            Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) -> null);
    ConsensusGroup node = ConsensusGroups.open(settings, storage, peers, Runnable::run, replica);
    try {
      assertNotNull(peers.unanswered.poll(30, TimeUnit.SECONDS));
      assertNotNull(peers.unanswered.poll(30, TimeUnit.SECONDS));

      assertTrue(isGranted(request(1, 2)));
      assertFalse(isGranted(request(3, 2)));
      assertTrue(isGranted(request(3, 2)), "node 2 gets no replies, so it cannot win");
    } finally {
      node.close();
    }
  }

  @Test
  void shouldNotRefuseWithoutAnOwnRequestToThatRival() throws Exception {
    send(request(2, 1));
    send(request(2, 3).setPreVote(false));

    assertFalse(refuses(request(3, 2)));
  }

  @Test
  void shouldNotRefuseARivalWithAnotherLogOrTerm() throws Exception {
    send(request(2, 3));

    assertFalse(refuses(request(3, 2).setLastLogIndex(1)));
    assertFalse(refuses(request(3, 2).setLastLogTerm(1)));
    assertFalse(refuses(request(3, 2).setTerm(2)));
    assertTrue(refuses(request(3, 2)));
  }

  @Test
  void shouldRefuseAgainInALaterTerm() throws Exception {
    for (long term = 1; term <= 2; term++) {
      send(request(2, 3).setTerm(term));
      assertTrue(refuses(request(3, 2).setTerm(term)));

      send(request(2, 3).setTerm(term));
      assertFalse(refuses(request(3, 2).setTerm(term)));
    }
  }

  @Test
  void shouldNotRefuseAfterItsOwnRequestHasFailed() throws Exception {
    send(request(2, 3));
    peers.unanswered.remove().complete(reply(false), null);
    assertFalse(refuses(request(3, 2)));

    send(request(2, 3));
    peers.unanswered.remove().complete(null, new TimeoutException());
    assertFalse(refuses(request(3, 2)));

    peers.reachable = false;
    assertThrows(RemotingException.class, () -> send(request(2, 3)));
    assertFalse(refuses(request(3, 2)));
  }

  @Test
  void shouldNotRefuseAfterAnotherPeerHasRefusedItsOwnRequest() throws Exception {
    send(request(2, 3));
    send(request(2, 1));
    peers.unanswered.remove().complete(reply(true), null);
    peers.unanswered.remove().complete(reply(false), null);

    assertFalse(refuses(request(3, 2)));
  }

  @Test
  void shouldRefuseAfterItsOwnRequestWasGranted() throws Exception {
    send(request(2, 3));
    peers.unanswered.remove().complete(reply(true), null);

    assertEquals(List.of(reply(true)), replies);
    assertTrue(refuses(request(3, 2)));
  }

  private void send(RequestVoteRequest.Builder request) throws RemotingException {
    ties.send(
        member(3).endpoint(),
        request.build(),
        (reply, failure) -> replies.add(reply),
        Duration.ofMinutes(1));
  }

  private boolean refuses(RequestVoteRequest.Builder rival) {
    return ties.tryRefuse(rival.build());
  }

  private boolean isGranted(RequestVoteRequest.Builder rival) throws Exception {
    return ((RequestVoteResponse) peers.ask(rival.build()).get()).getGranted();
  }

  private RequestVoteRequest.Builder request(int from, int to) {
    return RequestVoteRequest.newBuilder()
        .setGroupId(group)
        .setPreVote(true)
        .setServerId(member(from).toString())
        .setPeerId(member(to).toString())
        .setTerm(1)
        .setLastLogIndex(0)
        .setLastLogTerm(0);
  }

  private static RequestVoteResponse reply(boolean granted) {
    return RequestVoteResponse.newBuilder().setTerm(0).setGranted(granted).build();
  }

  private static Member member(int number) {
    return new Member(number, 0);
  }
}
