package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.time.Duration;

/**
 * The transport for requests between Raft nodes. Thread-safe.
 *
 * <p>An {@link Endpoint} is a logical identity: its host is {@code node-<number>} and its port is
 * the incarnation. The transport maps it to a network address.
 */
public interface PeerLink extends AutoCloseable {
  /**
   * The first byte of a request that carries client messages. These use a connection of their own.
   */
  byte SERVER_MESSAGE = (byte) 0xC7;

  /**
   * Returns whether the peer is connected, and starts connecting in the background if not. Called
   * under JRaft's lock, so it must not block.
   */
  boolean isConnected(Endpoint peer);

  /**
   * Sends a request. The callback runs once, never on the calling thread.
   *
   * @throws com.alipay.sofa.jraft.error.RemotingException if the request was definitely not sent
   */
  void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws com.alipay.sofa.jraft.error.RemotingException;

  /** Sets the handler for incoming requests. */
  void serve(PeerRequests handler);

  /** Closes the connection to a peer. */
  void disconnect(Endpoint peer);

  /** Closes all connections and fails pending requests. */
  @Override
  void close();
}
