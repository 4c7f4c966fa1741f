package io.holdfast.raft.engine.internal.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.raft.link.PeerLink;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tells a crashed leader from a slow one: the operating system closes the connections of a process
 * that has exited. A leader can also say that it has resigned. This affects only when a pre-vote
 * starts and is granted, so a majority must agree, and safety never depends on it. Thread-safe and
 * non-blocking.
 */
public final class LeaderMonitor {
  private record Peer(String id, long term, Endpoint endpoint) {}

  private final PeerLink link;

  /** The last leader, or the candidate that this node has since supported. */
  private volatile @Nullable Peer expected;

  private final AtomicLong resignedTerm = new AtomicLong();

  public LeaderMonitor(PeerLink link) {
    this.link = link;
  }

  /** Records a handled request and its immediate response, if any. */
  void observe(Message request, @Nullable Message response) {
    if (request instanceof RpcRequests.AppendEntriesRequest append) {
      expect(append.getServerId(), append.getTerm());
    } else if (request instanceof RpcRequests.RequestVoteRequest vote
        && response instanceof RpcRequests.RequestVoteResponse result
        && result.getGranted()) {
      // Competing with that candidate would split the vote.
      expect(vote.getServerId(), vote.getTerm());
    }
  }

  void resigned(long term) {
    resignedTerm.accumulateAndGet(term, Math::max);
  }

  private void expect(String id, long term) {
    Peer known = expected;
    if (known == null || known.term() != term || !known.id().equals(id)) {
      expected = new Peer(id, term, PeerId.parsePeer(id).getEndpoint());
    }
  }

  /** Returns whether there is no connected leader or candidate to wait for. */
  public boolean isLeaderGone() {
    Peer known = expected;
    return known == null
        || known.term() <= resignedTerm.get()
        || !link.isConnected(known.endpoint());
  }
}
