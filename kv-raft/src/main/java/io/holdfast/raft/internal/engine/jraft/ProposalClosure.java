package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.TaskClosure;
import io.holdfast.raft.internal.engine.Proposal;

/** Passes JRaft's commit and failure callbacks to a proposal. Success is reported on apply. */
public record ProposalClosure(Proposal proposal, Runnable untrack) implements TaskClosure {
  @Override
  public void onCommitted() {
    untrack.run();
    proposal.committed();
  }

  @Override
  public void run(Status status) {
    untrack.run();
    if (JRaftErrors.neverAppended(status)) {
      proposal.notLed(() -> JRaftErrors.ofProposal(status));
    } else if (!status.isOk()) {
      proposal.failed(() -> JRaftErrors.ofProposal(status));
    }
  }
}
