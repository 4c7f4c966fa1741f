package io.holdfast.raft.link;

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
}
