package io.holdfast.raft.internal.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import org.junit.jupiter.api.Test;

class RequestPriorityTest {
  private static AppendEntriesRequest.Builder append() {
    return AppendEntriesRequest.newBuilder()
        .setGroupId("g")
        .setServerId("node-1:0")
        .setPeerId("node-2:0")
        .setTerm(1)
        .setPrevLogTerm(1)
        .setPrevLogIndex(1)
        .setCommittedIndex(1);
  }

  @Test
  void shouldTreatHeartbeatsAsUrgentButNotProbesOrEntries() {
    assertTrue(RequestPriority.of(append().build()));
    assertFalse(RequestPriority.of(append().setData(ByteString.EMPTY).build()));
    // One without content, such as a new leader's first, has no data either.
    var entry = EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_NO_OP).build();
    assertFalse(RequestPriority.of(append().addEntries(entry).build()));
  }

  @Test
  void shouldTreatElectionAndReadRequestsAsUrgent() {
    assertTrue(RequestPriority.of(ReadIndexRequest.getDefaultInstance()));
    assertTrue(RequestPriority.of(TimeoutNowRequest.getDefaultInstance()));
    assertFalse(RequestPriority.of(GetFileRequest.getDefaultInstance()));
    assertFalse(RequestPriority.of(BytesValue.getDefaultInstance()));
  }
}
