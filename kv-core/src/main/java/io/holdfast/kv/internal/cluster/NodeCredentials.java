package io.holdfast.kv.internal.cluster;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one node reports about its certificates and users. Holds no secret. Immutable.
 *
 * @param node the node's name
 * @param certificateEnd when the first of its own certificates expires, or null without TLS
 * @param authorityEnd when the first of their CAs expires, or null if it knows none
 * @param users a digest that is equal on nodes with the same users, or empty if it serves no
 *     clients
 * @param previousPasswords by user, the clients that logged in with a previous password
 */
public record NodeCredentials(
    String node,
    @Nullable Instant certificateEnd,
    @Nullable Instant authorityEnd,
    String users,
    Map<String, Long> previousPasswords) {
  /** Copies the map. */
  public NodeCredentials {
    previousPasswords = Map.copyOf(previousPasswords);
  }
}
