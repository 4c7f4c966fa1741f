package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;

/**
 * Identifies the small, time-critical requests that affect elections.
 *
 * <p>They may overtake other requests. Raft tolerates reordering, and a heartbeat refers only to
 * entries that the follower has already acknowledged.
 */
final class RequestPriority {
  /** Above the size of any question about a node's state. */
  private static final int MIN_TRANSFER_BYTES = 4096;

  private RequestPriority() {}

  static boolean of(Message request) {
    return request instanceof RequestVoteRequest
        || request instanceof ReadIndexRequest
        || request instanceof TimeoutNowRequest
        || (request instanceof AppendEntriesRequest append && isHeartbeat(append));
  }

  /** Distinguishes heartbeats, which have no data, from JRaft's probes, which have empty data. */
  private static boolean isHeartbeat(AppendEntriesRequest append) {
    return append.getEntriesCount() == 0 && !append.hasData();
  }

  /** Returns whether a request carries client messages, which must not delay replication. */
  static boolean isServerMessage(Message request) {
    return request instanceof BytesValue bytes
        && !bytes.getValue().isEmpty()
        && bytes.getValue().byteAt(0) == PeerLink.SERVER_MESSAGE;
  }

  /**
   * Returns whether a request waits for as long as it moves towards the peer. After a timeout, its
   * copy would only queue behind it. Other requests keep their deadline, because a caller such as
   * {@code status} needs a prompt result.
   */
  static boolean isTransfer(Message request) {
    return request instanceof AppendEntriesRequest append
        ? !isHeartbeat(append)
        : request.getSerializedSize() >= MIN_TRANSFER_BYTES;
  }
}
