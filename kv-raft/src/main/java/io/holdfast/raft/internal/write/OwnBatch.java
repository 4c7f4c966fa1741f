package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.command.CommandBatch;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.raft.internal.engine.Proposal;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A batch proposed by this node, with its decoded log entry. Immutable. */
public final class OwnBatch implements Proposal {
  private final Batcher batcher;
  private final Batch batch;
  private final CommandBatch content;
  private final Consumer<Batch> retry;

  /** Creates a proposal. {@code retry} retries it if this node turns out not to be leader. */
  OwnBatch(Batcher batcher, Batch batch, CommandBatch content, Consumer<Batch> retry) {
    this.batcher = batcher;
    this.batch = batch;
    this.content = content;
    this.retry = retry;
  }

  /** Returns the content of the log entry. */
  public CommandBatch content() {
    return content;
  }

  /** Completes the commands in order, whether or not they were logged. */
  public void applied(List<Outcome> outcomes) {
    batcher.applied(batch, outcomes);
  }

  @Override
  public void stored() {
    batcher.stored(batch);
  }

  @Override
  public void committed() {
    batcher.committed(batch);
  }

  @Override
  public void failed(Supplier<? extends HoldfastException> cause) {
    batcher.failed(batch, cause);
  }

  @Override
  public void notLed(Supplier<? extends HoldfastException> cause) {
    retry.accept(batch);
  }
}
