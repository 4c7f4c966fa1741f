package io.holdfast.raft.internal.node;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.link.ForwardingLink;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Attaches this node's name and address to vote requests and snapshot offers. A follower dials the
 * leader to download a snapshot, and may have missed the entry that added or moved it. Thread-safe.
 *
 * @param self this node at the address that it listens on
 */
public record AddressSharingLink(PeerLink link, ClusterNode self, AddressBook book)
    implements ForwardingLink {
  /** A protobuf field that JRaft does not define. */
  private static final int FIELD = 1001;

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    link.send(peer, carriesAddress(request) ? withAddress(request) : request, callback, timeout);
  }

  private static boolean carriesAddress(Message request) {
    return request instanceof RequestVoteRequest || request instanceof InstallSnapshotRequest;
  }

  private Message withAddress(Message request) {
    String text = new Roster(1, self.member().number() + 1, List.of(self)).text();
    var field =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text));
    return request.toBuilder()
        .mergeUnknownFields(UnknownFieldSet.newBuilder().addField(FIELD, field.build()).build())
        .build();
  }

  private void learnAddress(Message request) {
    for (ByteString text : request.getUnknownFields().getField(FIELD).getLengthDelimitedList()) {
      Roster.of(new MemberList(1, text.toStringUtf8())).nodes().forEach(book::learnAddress);
    }
  }

  @Override
  public void receive(Message request, Consumer<Message> answer, PeerRequests handler) {
    if (carriesAddress(request)) {
      learnAddress(request);
    }
    handler.handle(request, answer);
  }
}
