package io.holdfast.net.remote.internal.connection;

import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.login.ClientCredentials;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLContext;

/**
 * The options of a connection, including those that {@link RemoteOptions} does not expose.
 *
 * @param redactedUrls the server URLs with credentials masked
 * @param tlsFirst whether the TLS handshake precedes {@code INFO}
 * @param verifiesHostNames whether TLS certainly verifies names, which a custom context may not
 */
public record ConnectionSettings(
    RemoteOptions options,
    List<ServerUrl> servers,
    String redactedUrls,
    Optional<ClientCredentials> login,
    Optional<SSLContext> tls,
    boolean tlsFirst,
    boolean verifiesHostNames) {
  private static final double BACKOFF_GROWTH = 2;
  private static final double JITTER = 0.5;

  /**
   * Returns the jittered exponential backoff for request retries and watch restarts, in
   * milliseconds.
   */
  public static IntervalFunction backoff(RemoteOptions options, RandomGenerator random) {
    long first = Math.max(10, options.firstBackoff().toMillis());
    long longest = Math.max(first + 1, options.longestBackoff().toMillis());
    IntervalFunction base = IntervalFunction.ofExponentialBackoff(first, BACKOFF_GROWTH, longest);
    return retry ->
        Math.min(longest, (long) (base.apply(retry) * random.nextDouble(1 - JITTER, 1 + JITTER)));
  }
}
