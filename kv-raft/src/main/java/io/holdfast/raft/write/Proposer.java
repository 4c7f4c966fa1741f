package io.holdfast.raft.write;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.command.CommandBatch;
import io.holdfast.kv.command.CommandCodec;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.engine.ConsensusGroup;
import io.holdfast.raft.engine.Proposal;
import java.util.function.Supplier;

/** Timestamps, encodes and proposes batches on the leader. Thread-safe. */
final class Proposer {
  private static final Log logger = Log.of(Proposer.class);

  private final LeaseClock clock;
  private final Batcher batcher;
  private final Scheduler scheduler;
  private final Supplier<ConsensusGroup> group;

  Proposer(LeaseClock clock, Batcher batcher, Scheduler scheduler, Supplier<ConsensusGroup> group) {
    this.clock = clock;
    this.batcher = batcher;
    this.scheduler = scheduler;
    this.group = group;
  }

  /** Proposes a local batch. */
  void propose(Batch batch) {
    var stamp = clock.stamp();
    var content = new CommandBatch(stamp.wall(), stamp.lease(), batch.commands());
    propose(batch.term(), content, new OwnBatch(batcher, batch, content, this::retryLater));
  }

  /** Retries after a delay, to let this node learn that it has lost leadership. */
  private void retryLater(Batch batch) {
    scheduler.schedule(Forwarder.RETRY_DELAY, () -> batcher.retry(batch));
  }

  /** Proposes a batch forwarded by a follower. */
  void propose(ForwardCodec.Request asked, ForwardedBatch batch) {
    var stamp = clock.stamp();
    var content = new CommandBatch(stamp.wall(), stamp.lease(), asked.commands(), asked.origin());
    propose(asked.term(), content, batch);
  }

  private void propose(long term, CommandBatch content, Proposal proposal) {
    byte[] entry;
    try {
      entry = CommandCodec.encode(content);
    } catch (RuntimeException | Error e) {
      // Probably out of memory. The batch was never proposed, so the failure is definite.
      int commands = content.commands().size();
      logger.error("Could not encode a batch of {} commands; it was not written", commands, e);
      proposal.failed(
          () ->
              new UnavailableException(
                  "nothing was written: the log entry could not be encoded", e));
      return;
    }
    group.get().propose(term, entry, proposal);
  }
}
