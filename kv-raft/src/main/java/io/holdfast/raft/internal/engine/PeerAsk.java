package io.holdfast.raft.internal.engine;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.holdfast.raft.internal.link.PeerLink;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Sends requests to a peer's {@link Replica#asked}. */
public final class PeerAsk {
  private PeerAsk() {}

  /** Sends a request without blocking. Requests to one peer arrive in order. */
  public static void ask(
      PeerLink link, Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
    try {
      link.send(
          peer.endpoint(),
          BytesValue.of(ByteString.copyFrom(request)),
          new Callback(answer),
          timeout);
    } catch (RemotingException e) {
      answer.notSent(String.valueOf(e.getMessage()));
    }
  }

  private record Callback(PeerAnswer answer) implements InvokeCallback {
    @Override
    public void complete(@Nullable Object reply, @Nullable Throwable failure) {
      if (reply instanceof BytesValue bytes) {
        answer.answered(bytes.getValue().toByteArray());
      } else {
        answer.lost(String.valueOf(failure == null ? reply : failure.getMessage()));
      }
    }

    @Override
    public @Nullable Executor executor() {
      return answer.isQuick() ? Runnable::run : null;
    }
  }
}
