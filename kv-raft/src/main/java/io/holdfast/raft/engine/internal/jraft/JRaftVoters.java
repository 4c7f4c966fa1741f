package io.holdfast.raft.engine.internal.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.engine.Voters;
import io.holdfast.raft.engine.internal.PeerIds;
import io.holdfast.raft.link.PeerLink;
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
public record JRaftVoters(Node node, PeerLink link) implements Voters {
  @Override
  public Set<Member> now() {
    try {
      return node.listPeers().stream()
          .map(peer -> Member.at(peer.getEndpoint()))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IllegalStateException notLeading) {
      return Set.of();
    }
  }

  @Override
  public void change(Set<Member> to, Consumer<@Nullable String> done) {
    var voters = new Configuration(to.stream().map(PeerIds::of).toList());
    node.changePeers(voters, status -> done.accept(reason(status)));
  }

  @Override
  public @Nullable String transfer(Member to) {
    return reason(node.transferLeadershipTo(PeerIds.of(to)));
  }

  @Override
  public boolean reaches(Member peer) {
    return link.isConnected(peer.endpoint());
  }

  private static @Nullable String reason(Status status) {
    return status.isOk() ? null : status.getRaftError() + ": " + status.getErrorMsg();
  }
}
