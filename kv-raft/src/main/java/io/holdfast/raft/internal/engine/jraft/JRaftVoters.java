package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Voters;
import io.holdfast.raft.internal.link.LinkedNodeOptions;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.storage.VoteFile;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the JRaft configuration. Thread-safe.
 *
 * <p>Learners are not used, because JRaft keeps a promoted learner's replicator in learner mode and
 * then stops it. A new node instead catches up before the configuration change starts.
 */
public record JRaftVoters(
    Node node,
    PeerLink link,
    VoteFile vote,
    SoleVoter configurations,
    ReadRounds reads,
    LeaderMonitor monitor)
    implements Voters {
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(1);

  @Override
  public Set<Member> now() {
    // Without the lock, which a follower holds while it waits for its vote file.
    if (node.getNodeState() != State.STATE_LEADER) {
      return Set.of();
    }
    try {
      return node.listPeers().stream()
          .map(peer -> Member.at(peer.getEndpoint()))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IllegalStateException notLeading) {
      return Set.of();
    }
  }

  @Override
  public Set<Member> logged() {
    return node.getNodeState() == State.STATE_LEADER ? configurations.latest() : Set.of();
  }

  @Override
  public void change(Set<Member> to, Consumer<@Nullable String> done) {
    var voters = new Configuration(to.stream().map(PeerIds::of).toList());
    reads.voters().changeStarted();
    node.changePeers(
        voters,
        status -> {
          reads.voters().changeEnded();
          done.accept(reason(status));
        });
  }

  @Override
  public @Nullable String transfer(Member to) {
    return reason(node.transferLeadershipTo(PeerIds.of(to)));
  }

  @Override
  public boolean resign(Member successor, Set<Member> followers) {
    long term = vote.read().term();
    if (node.getNodeState() != State.STATE_LEADER
        || !((LinkedNodeOptions) node.getOptions()).resign(term)) {
      return false;
    }
    // One node goes first, because followers that start together can split the vote.
    tell(
        successor,
        RpcRequests.TimeoutNowRequest.newBuilder()
            .setGroupId(node.getGroupId())
            .setServerId(node.getNodeId().getPeerId().toString())
            .setPeerId(PeerIds.of(successor).toString())
            .setTerm(term)
            .build());
    var notice = BytesValue.of(ByteString.copyFrom(new Resignation(term).encode()));
    followers.stream().filter(each -> !each.equals(successor)).forEach(each -> tell(each, notice));
    return true;
  }

  private void tell(Member follower, Message notice) {
    try {
      link.send(follower.endpoint(), notice, (reply, failure) -> {}, NOTICE_TIMEOUT);
    } catch (RemotingException unreachable) {
      // That follower notices the silence after its election timeout.
    }
  }

  @Override
  public boolean reaches(Member peer) {
    return link.isConnected(peer.endpoint());
  }

  @Override
  public @Nullable Member activeLeader() {
    Endpoint leader = monitor.activeLeader();
    return leader == null ? null : Member.at(leader);
  }

  private static @Nullable String reason(Status status) {
    return status.isOk() ? null : status.getRaftError() + ": " + status.getErrorMsg();
  }
}
