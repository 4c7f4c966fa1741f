package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.write.ForwardCodec.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A follower's proposal on the leader. Its first result is sent to the original request and all
 * retries. Thread-safe; replies are sent outside the monitor.
 */
final class ForwardedBatch implements Proposal {
  private final LongSupplier committed;
  private final List<Consumer<byte[]>> listeners = new ArrayList<>(1);
  private @Nullable Reply reply;

  /** Creates a proposal. {@code committed} supplies the current commit index. */
  ForwardedBatch(LongSupplier committed) {
    this.committed = committed;
  }

  /** Sends the reply to {@code listener} as soon as it is known. */
  void addListener(Consumer<byte[]> listener) {
    Reply known;
    synchronized (this) {
      known = reply;
      if (known == null) {
        listeners.add(listener);
      }
    }
    if (known != null) {
      listener.accept(ForwardCodec.encode(known));
    }
  }

  /** Returns whether the batch was rejected because this node was not leader. */
  synchronized boolean wasNotLeader() {
    return reply instanceof Reply.NotLeader;
  }

  @Override
  public void committed() {
    complete(new Reply.Committed(committed.getAsLong()));
  }

  @Override
  public void failed(Supplier<? extends HoldfastException> cause) {
    HoldfastException reason = cause.get();
    complete(
        reason instanceof IndeterminateException
            ? new Reply.Unknown()
            : new Reply.Refused(String.valueOf(reason.getMessage())));
  }

  @Override
  public void notLed(Supplier<? extends HoldfastException> cause) {
    complete(new Reply.NotLeader());
  }

  private void complete(Reply first) {
    List<Consumer<byte[]>> waiting;
    synchronized (this) {
      if (reply != null) {
        return;
      }
      reply = first;
      waiting = List.copyOf(listeners);
      listeners.clear();
    }
    byte[] bytes = ForwardCodec.encode(first);
    waiting.forEach(listener -> listener.accept(bytes));
  }
}
