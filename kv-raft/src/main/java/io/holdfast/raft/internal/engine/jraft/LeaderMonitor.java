package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.link.PeerLink;
import java.time.Duration;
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

  private record Contact(Endpoint leader, long nanos) {}

  /** Several heartbeats, but too short to vouch for a leader that has failed. */
  private static final Duration RECENT = Duration.ofMillis(500);

  private final PeerLink link;

  private volatile @Nullable Contact contact;

  /** The last leader, or the candidate that this node has since supported. */
  private volatile @Nullable Peer expected;

  private final AtomicLong resignedTerm = new AtomicLong();

  public LeaderMonitor(PeerLink link) {
    this.link = link;
  }

  /** Records a handled request and its immediate response, if any. */
  void observe(Message request, @Nullable Message response) {
    if (request instanceof RpcRequests.AppendEntriesRequest append) {
      Peer sender = expect(append.getServerId(), append.getTerm());
      boolean deposed =
          response instanceof RpcRequests.AppendEntriesResponse reply
              && reply.getTerm() > append.getTerm();
      if (!deposed) {
        contact = new Contact(sender.endpoint(), System.nanoTime());
      }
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

  private Peer expect(String id, long term) {
    Peer known = expected;
    if (known == null || known.term() != term || !known.id().equals(id)) {
      known = new Peer(id, term, PeerId.parsePeer(id).getEndpoint());
      expected = known;
    }
    return known;
  }

  /** Returns whether there is no connected leader or candidate to wait for. */
  public boolean isLeaderGone() {
    Peer known = expected;
    return known == null
        || known.term() <= resignedTerm.get()
        || !link.isConnected(known.endpoint());
  }

  /** Returns the leader whose heartbeat or entries have just arrived, or null. */
  @Nullable Endpoint activeLeader() {
    Contact last = contact;
    return last != null && System.nanoTime() - last.nanos() < RECENT.toNanos()
        ? last.leader()
        : null;
  }
}
