package io.holdfast.raft.engine;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.TaskClosure;

/**
 * Passes JRaft's commit and failure callbacks to a proposal. Success is reported on apply.
 */
record ProposalClosure(Proposal proposal) implements TaskClosure {
  @Override
  public void onCommitted() {
    proposal.committed();
  }

  @Override
  public void run(Status status) {
    if (EngineFailures.isNotLed(status)) {
      proposal.notLed(() -> EngineFailures.ofProposal(status));
    } else if (!status.isOk()) {
      proposal.failed(() -> EngineFailures.ofProposal(status));
    }
  }
}
