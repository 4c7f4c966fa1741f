package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Plays the other voters of one real node. They grant every vote and accept every entry, and leave
 * the replies to read requests to the test. Thread-safe.
 */
final class ScriptedPeers implements PeerLink {
  /** The callbacks of the requests that the test must answer. */
  final BlockingQueue<InvokeCallback> unanswered = new LinkedBlockingQueue<>();

  volatile boolean reachable = true;
  volatile boolean answersVotes = true;
  volatile boolean answersReadHeartbeats = true;
  private volatile PeerRequests node;

  /** Sends a request to the node. */
  CompletableFuture<Message> ask(Message request) {
    var reply = new CompletableFuture<Message>();
    node.handle(request, reply::complete);
    return reply;
  }

  static Message appended(long term, boolean success) {
    return AppendEntriesResponse.newBuilder().setTerm(term).setSuccess(success).build();
  }

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    if (!reachable) {
      throw new RemotingException("the peer is down");
    }
    if (request instanceof RequestVoteRequest vote && answersVotes) {
      reply(
          callback,
          RequestVoteResponse.newBuilder().setTerm(vote.getTerm()).setGranted(true).build());
    } else if (request instanceof AppendEntriesRequest append
        && (answersReadHeartbeats || append.hasData() || append.getPrevLogIndex() > 0)) {
      reply(callback, appended(append.getTerm(), true));
    } else {
      unanswered.add(callback);
    }
  }

  private static void reply(InvokeCallback callback, Message reply) {
    var _ = CompletableFuture.runAsync(() -> callback.complete(reply, null));
  }

  @Override
  public boolean isConnected(Endpoint peer) {
    return true;
  }

  @Override
  public void serve(PeerRequests handler) {
    node = handler;
  }

  @Override
  public void disconnect(Endpoint peer) {}

  @Override
  public void close() {}
}
