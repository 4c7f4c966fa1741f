package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.link.ForwardingLink;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Breaks the tie between two nodes with equal logs whose pre-votes cross. Each would grant the
 * other's, and both would then vote for themselves (guarantee G33). So the node with the lower ID
 * refuses, but only once per term, because it may be unable to win. Thread-safe.
 */
public final class PreVoteTies implements ForwardingLink {
  private final PeerLink link;

  /** This node's last pre-vote request to each peer, unless it failed or a peer refused. */
  private final Map<String, RequestVoteRequest> requested = new ConcurrentHashMap<>();

  private final AtomicLong refusedTerm = new AtomicLong();

  /** Observes the pre-votes that this node requests through {@code link}. */
  public PreVoteTies(PeerLink link) {
    this.link = link;
  }

  /** Returns whether to refuse a pre-vote that would otherwise be granted. */
  boolean tryRefuse(RequestVoteRequest rival) {
    RequestVoteRequest own = requested.get(rival.getServerId());
    return own != null
        && own.getTerm() == rival.getTerm()
        && own.getLastLogIndex() == rival.getLastLogIndex()
        && own.getLastLogTerm() == rival.getLastLogTerm()
        && own.getServerId().compareTo(rival.getServerId()) < 0
        && refusedTerm.getAndAccumulate(rival.getTerm(), Math::max) < rival.getTerm();
  }

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    if (!(request instanceof RequestVoteRequest own) || !own.getPreVote()) {
      link.send(peer, request, callback, timeout);
      return;
    }
    requested.put(own.getPeerId(), own);
    try {
      link.send(peer, own, forgetUnlessGranted(own, callback), timeout);
    } catch (RemotingException notSent) {
      requested.remove(own.getPeerId(), own);
      throw notSent;
    }
  }

  /** A granted request still counts, because the rival's can be handled before JRaft acts on it. */
  private InvokeCallback forgetUnlessGranted(RequestVoteRequest own, InvokeCallback callback) {
    return new InvokeCallback() {
      @Override
      public void complete(@Nullable Object reply, @Nullable Throwable failure) {
        if (!(reply instanceof RequestVoteResponse response)) {
          requested.remove(own.getPeerId(), own);
        } else if (!response.getGranted()) {
          requested.clear(); // This round may be lost, so let any rival try.
        }
        callback.complete(reply, failure);
      }

      @Override
      public Executor executor() {
        return callback.executor();
      }
    };
  }

  @Override
  public PeerLink link() {
    return link;
  }

  @Override
  public void receive(Message request, Consumer<Message> answer, PeerRequests handler) {
    handler.handle(request, answer);
  }
}
