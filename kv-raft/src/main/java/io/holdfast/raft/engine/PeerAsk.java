package io.holdfast.raft.engine;

import com.alipay.sofa.jraft.error.RemotingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.holdfast.raft.link.PeerLink;
import java.time.Duration;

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
          (reply, failure) -> {
            if (reply instanceof BytesValue bytes) {
              answer.answered(bytes.getValue().toByteArray());
            } else {
              answer.lost(String.valueOf(failure == null ? reply : failure.getMessage()));
            }
          },
          timeout);
    } catch (RemotingException e) {
      answer.notSent(String.valueOf(e.getMessage()));
    }
  }
}
