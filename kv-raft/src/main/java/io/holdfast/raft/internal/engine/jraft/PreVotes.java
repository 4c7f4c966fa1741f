package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.GroupStorage;

/**
 * Answers pre-votes. JRaft refuses a candidate outside this node's configuration, but that may be
 * outdated, and the candidate may be the only one that can win (Raft dissertation, section 4.1). A
 * pre-vote changes no state, so safety does not depend on this class. Thread-safe.
 */
public record PreVotes(Node node, GroupStorage storage, PreVoteTies ties) {
  Message answer(RequestVoteRequest request) {
    Message answer = answerByLog(request);
    return answer instanceof RequestVoteResponse response
            && response.getGranted()
            && ties.tryRefuse(request)
        ? response.toBuilder().setGranted(false).build()
        : answer;
  }

  private Message answerByLog(RequestVoteRequest request) {
    Message answer = ((RaftServerService) node).handlePreVoteRequest(request);
    return answer instanceof RequestVoteResponse response
            && !response.hasErrorResponse()
            && !response.getGranted()
            && request.getTerm() >= response.getTerm()
            && !hasLeader()
            && isUpToDate(new LogId(request.getLastLogIndex(), request.getLastLogTerm()))
        ? response.toBuilder().setGranted(true).build()
        : answer;
  }

  /** A follower forgets a leader that has been silent for an election timeout. */
  private boolean hasLeader() {
    PeerId leader = node.getLeaderId();
    return leader != null && !leader.isEmpty();
  }

  private boolean isUpToDate(LogId candidate) {
    long last = storage.log().lastIndex();
    return candidate.compareTo(new LogId(last, storage.log().termAt(last))) >= 0
        && storage
            .snapshots()
            .latest()
            .map(each -> new LogId(each.meta().lastIncludedIndex(), each.meta().lastIncludedTerm()))
            .map(snapshot -> candidate.compareTo(snapshot) >= 0)
            .orElse(true);
  }
}
