package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.InvalidArgumentException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the peer transport. The functions run on transport threads and must not block.
 *
 * @param cluster rejects nodes of other clusters
 * @param self this node
 * @param listen the listen address; port 0 picks a free port
 * @param addresses returns a peer's current address, or null if unknown
 * @param refusal returns the reason to reject a peer, or null
 * @param security the TLS settings, or null for unauthenticated plaintext
 * @param mostFrameBytes the maximum frame size, which must exceed the largest append
 * @param connectTimeout the connection timeout
 * @param stalledAfter the silence after which a connection is closed, extended for large requests
 */
public record LinkOptions(
    Belonging cluster,
    Endpoint self,
    InetSocketAddress listen,
    Function<Endpoint, @Nullable InetSocketAddress> addresses,
    Function<Endpoint, @Nullable String> refusal,
    @Nullable LinkSecurity security,
    int mostFrameBytes,
    Duration connectTimeout,
    Duration stalledAfter) {
  private static final int MAX_FRAME_BYTES = 64 << 20;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STALLED_AFTER = Duration.ofSeconds(2);

  /** Checks the ranges. */
  public LinkOptions {
    if (mostFrameBytes < FrameFormat.MAX_OVERHEAD_BYTES) {
      throw new InvalidArgumentException(
          "the maximum frame size is "
              + mostFrameBytes
              + " bytes, expected at least "
              + FrameFormat.MAX_OVERHEAD_BYTES);
    }
  }

  /** Creates default options for a cluster with a fixed ID. */
  public static LinkOptions of(
      String cluster,
      Endpoint self,
      InetSocketAddress listen,
      Function<Endpoint, @Nullable InetSocketAddress> addresses) {
    return of(Belonging.to(cluster), self, listen, addresses);
  }

  /** Creates options with default limits and timeouts. */
  public static LinkOptions of(
      Belonging cluster,
      Endpoint self,
      InetSocketAddress listen,
      Function<Endpoint, @Nullable InetSocketAddress> addresses) {
    return new LinkOptions(
        cluster,
        self,
        listen,
        addresses,
        peer -> null,
        null,
        MAX_FRAME_BYTES,
        CONNECT_TIMEOUT,
        STALLED_AFTER);
  }

  /** Returns a copy that closes a silent connection after {@code time}. */
  public LinkOptions stalledAfter(Duration time) {
    return copy(refusal, security, time);
  }

  /** Returns a copy that tolerates silence for at least {@code time}. */
  public LinkOptions pausesOf(Duration time) {
    return time.compareTo(stalledAfter) > 0 ? stalledAfter(time) : this;
  }

  /** Returns a copy that rejects peers for which {@code reason} is not null. */
  public LinkOptions refusing(Function<Endpoint, @Nullable String> reason) {
    return copy(reason, security, stalledAfter);
  }

  /** Returns a copy that uses mutual TLS. */
  public LinkOptions secured(LinkSecurity by) {
    return copy(refusal, by, stalledAfter);
  }

  /** Returns the timeout for an incoming handshake. */
  Duration handshakeTimeout() {
    return security == null ? connectTimeout : connectTimeout.plus(LinkTls.HANDSHAKE);
  }

  String nameOf(Endpoint node) {
    return cluster.nameOf(node);
  }

  String ownName() {
    return nameOf(self);
  }

  private LinkOptions copy(
      Function<Endpoint, @Nullable String> refusal,
      @Nullable LinkSecurity security,
      Duration stalledAfter) {
    return new LinkOptions(
        cluster,
        self,
        listen,
        addresses,
        refusal,
        security,
        mostFrameBytes,
        connectTimeout,
        stalledAfter);
  }
}
