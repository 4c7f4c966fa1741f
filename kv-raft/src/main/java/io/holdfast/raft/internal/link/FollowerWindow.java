package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Tracks the entries that await the reply of one follower. Thread-safe. */
public final class FollowerWindow {
  /** Sends a request. Either it throws, or the callback runs once. */
  @FunctionalInterface
  public interface Transport {
    void send(InvokeCallback callback) throws RemotingException;
  }

  static final int MAX_WIDE_BYTES = 256 << 10;

  private final AtomicLong unansweredBytes = new AtomicLong();
  private volatile boolean storing;

  /**
   * Returns whether many requests may be in flight. JRaft fills the window again after each
   * failure, and every copy takes a place in the disk queue of a follower that waits for space
   * (guarantee G15). So the follower must have stored the last entries that it was sent.
   */
  boolean isWide() {
    return storing && unansweredBytes.get() < MAX_WIDE_BYTES;
  }

  /** Sends entries of the given size, and counts them until {@code callback} runs. */
  public void send(int bytes, InvokeCallback callback, Transport transport)
      throws RemotingException {
    transport.send(
        new InvokeCallback() {
          @Override
          public void complete(Object reply, Throwable failure) {
            storing = reply instanceof AppendEntriesResponse ack && ack.getSuccess();
            unansweredBytes.addAndGet(-bytes);
            callback.complete(reply, failure);
          }

          @Override
          public Executor executor() {
            return callback.executor();
          }
        });
    // A reply may come first, but the replicator reads the sum only after this call.
    unansweredBytes.addAndGet(bytes);
  }
}
