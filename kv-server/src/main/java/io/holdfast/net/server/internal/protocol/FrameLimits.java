package io.holdfast.net.server.internal.protocol;

/**
 * The decoder's size limits in bytes, checked before allocation (guarantees G36 and G38).
 *
 * @param maxControlLine the maximum control line length, excluding the terminator
 * @param maxPayload the maximum size of headers and body together
 * @param maxPayloadBeforeConnect the payload limit until {@code CONNECT} is received
 */
public record FrameLimits(int maxControlLine, int maxPayload, int maxPayloadBeforeConnect) {}
