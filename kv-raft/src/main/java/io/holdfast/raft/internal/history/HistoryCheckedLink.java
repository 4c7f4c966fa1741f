package io.holdfast.raft.internal.history;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.raft.internal.link.ForwardingLink;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Attaches this node's history to vote requests, heartbeats, probes and snapshot offers, and checks
 * a peer's history before Raft sees its request. A probe precedes the entries on every new
 * connection. Thread-safe.
 */
public record HistoryCheckedLink(PeerLink link, HistoryGuard guard) implements ForwardingLink {
  /** A protobuf field that JRaft does not define. */
  private static final int FIELD = 1000;

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    boolean checked =
        request instanceof RequestVoteRequest
            || request instanceof InstallSnapshotRequest
            || (request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0);
    link.send(peer, checked ? withHistory(request) : request, callback, timeout);
  }

  private Message withHistory(Message request) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(guard.published()).build();
    return request.toBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(FIELD, field).build())
        .build();
  }

  @Override
  public void receive(Message request, Consumer<Message> answer, PeerRequests handler) {
    if (accepts(request)) {
      handler.handle(request, answer);
    } else {
      answer.accept(
          ErrorResponse.newBuilder()
              .setErrorCode(RaftError.EBUSY.getNumber())
              .setErrorMsg("the histories of the two nodes do not match")
              .build());
    }
  }

  private boolean accepts(Message request) {
    List<ByteString> attached = request.getUnknownFields().getField(FIELD).getLengthDelimitedList();
    if (attached.isEmpty()) {
      return true;
    }
    if (request instanceof AppendEntriesRequest append) {
      return guard.acceptsLeader(append.getTerm(), attached.get(0));
    }
    return request instanceof InstallSnapshotRequest install
        ? guard.acceptsLeader(install.getTerm(), attached.get(0))
        : guard.acceptsCandidate(attached.get(0));
  }
}
