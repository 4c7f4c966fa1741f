package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;

/** An immutable frame of the peer protocol, encoded by {@link FrameFormat}. */
sealed interface LinkFrame {
  /**
   * The handshake. It identifies both nodes, to detect another cluster or a reused address.
   *
   * @param version the protocol version
   * @param cluster see {@link Belonging#told}
   */
  record Hello(int version, String cluster, Endpoint from, Endpoint to) implements LinkFrame {}

  /** Accepts a {@link Hello}. */
  record Welcome() implements LinkFrame {}

  /** Asks the peer to repeat the handshake shortly, because bootstrap is incomplete. */
  record NotYet() implements LinkFrame {}

  /** Rejects the peer before closing the connection. */
  record Refusal(String reason) implements LinkFrame {}

  /** A request whose {@code id} is unique on the connection. */
  record Request(long id, Message content) implements LinkFrame {}

  /** Answers the request {@code id}. */
  record Response(long id, Message content) implements LinkFrame {}

  /** Reports that request {@code id} failed or has an unknown outcome. */
  record Failure(long id, String reason) implements LinkFrame {}

  /** A liveness probe. */
  record Ping() implements LinkFrame {}

  /** The response to a {@link Ping}. */
  record Pong() implements LinkFrame {}
}
