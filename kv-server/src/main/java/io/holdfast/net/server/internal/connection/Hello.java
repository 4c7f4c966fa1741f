package io.holdfast.net.server.internal.connection;

import java.util.List;

/**
 * The {@code INFO} fields that vary by client or over time.
 *
 * @param clientId the connection id
 * @param clientIp the client's address as seen by the server
 * @param loginRequired whether the client must authenticate
 * @param nonce the challenge for nkey authentication, or empty
 * @param alternatives the other servers of the cluster, as {@code host:port}
 * @param lameDuck whether the server is about to shut down
 */
public record Hello(
    int clientId,
    String clientIp,
    boolean loginRequired,
    String nonce,
    List<String> alternatives,
    boolean lameDuck) {}
