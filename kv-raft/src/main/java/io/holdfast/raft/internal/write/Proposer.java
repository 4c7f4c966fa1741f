package io.holdfast.raft.internal.write;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandBatch;
import io.holdfast.kv.internal.engine.command.CommandCodec;
import io.holdfast.kv.internal.engine.command.Origin;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.engine.Proposal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Timestamps, encodes and proposes batches on the leader. Thread-safe. */
final class Proposer {
  private static final Log logger = Log.of(Proposer.class);

  private final LeaseClock clock;
  private final Batcher batcher;
  private final Scheduler scheduler;
  private final WritePath.Node node;

  Proposer(LeaseClock clock, Batcher batcher, Scheduler scheduler, WritePath.Node node) {
    this.clock = clock;
    this.batcher = batcher;
    this.scheduler = scheduler;
    this.node = node;
  }

  /** Proposes a local batch. */
  void propose(Batch batch) {
    CommandBatch content = stamped(batch.commands(), null);
    if (content == null) {
      retryLater(batch);
      return;
    }
    propose(batch.term(), content, new OwnBatch(batcher, batch, content, this::retryLater));
  }

  /** Retries after a delay, to let this node learn the clocks, or that it has lost leadership. */
  private void retryLater(Batch batch) {
    scheduler.schedule(Forwarder.RETRY_DELAY, () -> batcher.retry(batch));
  }

  /** Proposes a batch forwarded by a follower. */
  void propose(ForwardCodec.Request asked, ForwardedBatch batch) {
    CommandBatch content = stamped(asked.commands(), asked.origin());
    if (content == null) {
      batch.notLed(() -> new UnavailableException("nothing was written: the leader is not ready"));
      return;
    }
    propose(asked.term(), content, batch);
  }

  /** Returns null until the majority's time is known, because a stamp can never be taken back. */
  private @Nullable CommandBatch stamped(List<Command> commands, @Nullable Origin origin) {
    WallTime majority = node.majorityTime();
    if (majority == null) {
      return null;
    }
    var stamp = clock.stamp(majority);
    List<Command> logged =
        stamp.isAhead() && node.datesBuckets()
            ? commands.stream().map(stamp::dated).toList()
            : commands;
    return new CommandBatch(stamp.wall(), stamp.lease(), logged, origin);
  }

  private void propose(long term, CommandBatch content, Proposal proposal) {
    byte[] entry;
    try {
      entry = CommandCodec.encode(content);
    } catch (RuntimeException | Error e) {
      // Probably out of memory. The batch was never proposed, so the failure is definite.
      int commands = content.commands().size();
      logger.error("Could not encode a batch of {} commands; it was not written", commands, e);
      proposal.failed(() ->
          new UnavailableException("nothing was written: the log entry could not be encoded", e));
      return;
    }
    node.group().propose(term, entry, proposal);
  }
}
