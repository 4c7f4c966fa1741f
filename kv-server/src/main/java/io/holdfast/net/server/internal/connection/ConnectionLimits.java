package io.holdfast.net.server.internal.connection;

import java.time.Duration;

/**
 * Resource limits for client connections. The creator validates them.
 *
 * @param maxPayload the maximum size of a message's headers and body, in bytes
 * @param maxControlLine the maximum length of a control line, in bytes
 * @param maxConnections the maximum number of clients
 * @param maxPerAddress the maximum number of clients from one address
 * @param maxSubscriptions the maximum number of subscriptions per client
 * @param maxPendingBytes the backlog at which a slow client is disconnected
 * @param writeDeadline how long a client with a backlog may read nothing before it is disconnected
 * @param pingInterval the idle time before a ping; two unanswered pings disconnect the client
 */
public record ConnectionLimits(
    int maxPayload,
    int maxControlLine,
    int maxConnections,
    int maxPerAddress,
    int maxSubscriptions,
    long maxPendingBytes,
    Duration writeDeadline,
    Duration pingInterval) {}
