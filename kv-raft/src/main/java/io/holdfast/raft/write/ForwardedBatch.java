package io.holdfast.raft.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.raft.engine.Proposal;
import io.holdfast.raft.write.ForwardForm.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A follower's proposal on the leader. Its first result is sent to the original request and all retries. Thread-safe; replies are sent outside the monitor.
 */
final class ForwardedBatch implements Proposal {
  private final LongSupplier committed;
  private final List<Consumer<byte[]>> askers = new ArrayList<>(1);
  private @Nullable Reply reply;

  /**
 * Creates a proposal. {@code committed} supplies the current commit index.
 */
  ForwardedBatch(LongSupplier committed) {
    this.committed = committed;
  }

  /**
 * Sends the reply to {@code asker} as soon as it is known.
 */
  void tellToo(Consumer<byte[]> asker) {
    Reply known;
    synchronized (this) {
      known = reply;
      if (known == null) {
        askers.add(asker);
      }
    }
    if (known != null) {
      asker.accept(ForwardForm.encode(known));
    }
  }

  /**
 * Returns whether the batch was rejected because this node was not leader.
 */
  synchronized boolean wasNotLed() {
    return reply instanceof Reply.NotLeading;
  }

  @Override
  public void committed() {
    tell(new Reply.Taken(committed.getAsLong()));
  }

  @Override
  public void failed(Supplier<? extends HoldfastException> cause) {
    HoldfastException why = cause.get();
    tell(
        why instanceof IndeterminateException
            ? new Reply.Unknown()
            : new Reply.Refused(String.valueOf(why.getMessage())));
  }

  @Override
  public void notLed(Supplier<? extends HoldfastException> cause) {
    tell(new Reply.NotLeading());
  }

  private void tell(Reply first) {
    List<Consumer<byte[]>> told;
    synchronized (this) {
      if (reply != null) {
        return;
      }
      reply = first;
      told = List.copyOf(askers);
      askers.clear();
    }
    byte[] bytes = ForwardForm.encode(first);
    told.forEach(asker -> asker.accept(bytes));
  }
}
