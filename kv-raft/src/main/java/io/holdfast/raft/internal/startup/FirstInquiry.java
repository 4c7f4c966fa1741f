package io.holdfast.raft.internal.startup;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.link.Introduction;
import io.holdfast.raft.internal.link.NettyLink;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Asks a node to introduce itself, from a JVM that has only just started. With little processor
 * time, loading classes can use up the timeout, which must not pass for the other node's silence.
 */
final class FirstInquiry {
  private static final Log log = Log.of(FirstInquiry.class);
  private static final int ATTEMPTS = 3;

  /** No timeout is shorter, so an earlier end is a refused connection or an empty answer. */
  private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(1);

  private FirstInquiry() {}

  /** Completes with the response, or with an empty string. */
  static CompletableFuture<String> send(NettyLink link, InetSocketAddress address) {
    return send(link, address, ATTEMPTS);
  }

  private static CompletableFuture<String> send(
      NettyLink link, InetSocketAddress address, int attempts) {
    long start = System.nanoTime();
    return link.inquire(address, Introduction.QUESTION)
        .thenCompose(text -> {
          boolean timedOut =
              text.isEmpty() && System.nanoTime() - start >= SHORTEST_TIMEOUT.toNanos();
          if (!timedOut || attempts == 1) {
            return CompletableFuture.completedFuture(text);
          }
          log.info(
              "Checking for a running cluster: {}:{} has not answered, so asking again",
              address.getHostString(),
              address.getPort());
          return send(link, address, attempts - 1);
        });
  }
}
