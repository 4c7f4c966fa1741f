package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements JRaft's RPC client on a {@link PeerLink}, which {@link #init} sets before any other
 * call.
 */
final class LinkRpcClient implements RpcClient {
  /** A voter with a slow disk replies late, and the candidate's own timer decides if too late. */
  private static final int ELECTION_TIMEOUTS_PER_VOTE = 10;

  private PeerLink link = new NoPeers();
  private LongPredicate resigned = term -> false;
  private BooleanSupplier leader = () -> false;
  private ReplicationWindows windows = new ReplicationWindows();
  private Function<PeerId, @Nullable ThreadId> replicators = peer -> null;

  /** JRaft would use the shortened election timeout, which a distant node could never meet. */
  private long voteTimeoutMillis;

  @Override
  public boolean init(RpcOptions options) {
    if (options instanceof LinkedNodeOptions linked) {
      link = linked.link();
      resigned = linked::hasResigned;
      leader = linked::isLeader;
      if (linked.getRaftOptions() instanceof ReplicationWindows configured) {
        windows = configured;
        windows.findReplicatorsWith(peer -> replicators.apply(peer));
      }
      voteTimeoutMillis = (long) ELECTION_TIMEOUTS_PER_VOTE * linked.fullTimeoutMs();
      return true;
    }
    return false;
  }

  @Override
  public void shutdown() {
    link.close();
  }

  /**
   * A leader counts every peer as connected. JRaft then treats a node that is down at the election
   * like one that fails later, and logs no error for it.
   */
  @Override
  public boolean checkConnection(Endpoint endpoint) {
    return link.isConnected(endpoint) || leader.getAsBoolean();
  }

  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    return checkConnection(endpoint);
  }

  @Override
  public void closeConnection(Endpoint endpoint) {
    link.disconnect(endpoint);
  }

  @Override
  public void registerConnectEventListener(ReplicatorGroup replicators) {
    // The leader retries unreachable peers itself, twice per election timeout.
    this.replicators = replicators::getReplicator;
  }

  /**
   * Fails immediately. Only JRaft's connection check calls this, under a lock, so blocking would
   * stall the node. The transport connects in the background.
   */
  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis) {
    return ErrorResponse.newBuilder().setErrorCode(RaftError.EHOSTDOWN.getNumber()).build();
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext context,
      InvokeCallback callback,
      long timeoutMillis)
      throws RemotingException {
    if (request instanceof RpcRequests.AppendEntriesRequest append
        && resigned.test(append.getTerm())) {
      throw new RemotingException("this node has stepped down as leader");
    }
    long millis =
        request instanceof RpcRequests.RequestVoteRequest ? voteTimeoutMillis : timeoutMillis;
    FollowerWindow.Transport transport =
        onReply -> link.send(endpoint, (Message) request, onReply, Duration.ofMillis(millis));
    // Probes and heartbeats do not count, because a follower with a full disk still answers them.
    if (request instanceof RpcRequests.AppendEntriesRequest append
        && append.getEntriesCount() > 0) {
      windows.of(append.getPeerId()).send(append.getData().size(), callback, transport);
    } else {
      transport.send(callback);
    }
  }
}
