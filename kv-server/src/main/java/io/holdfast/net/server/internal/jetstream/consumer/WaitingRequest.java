package io.holdfast.net.server.internal.jetstream.consumer;

/**
 * An active pull request and its remaining allowance. Confined to the consumer's thread. Times are
 * {@link System#nanoTime} values.
 */
final class WaitingRequest {
  private final String replyTo;
  private final PullRequest request;
  private final long expiresAt;

  private long messagesLeft;
  private long bytesLeft;
  private boolean served;
  private long lastSentNanos;

  WaitingRequest(String replyTo, PullRequest request, long now) {
    this.replyTo = replyTo;
    this.request = request;
    this.expiresAt = now + request.expires().toNanos();
    this.messagesLeft = request.batch();
    this.bytesLeft = request.maxBytes();
    this.lastSentNanos = now;
  }

  String replyTo() {
    return replyTo;
  }

  long messagesLeft() {
    return messagesLeft;
  }

  /** Returns the remaining bytes, or 0 if the request has no byte limit. */
  long bytesLeft() {
    return bytesLeft;
  }

  boolean fits(long bytes) {
    return request.maxBytes() == 0 || bytes <= bytesLeft;
  }

  void sent(long bytes, long now) {
    messagesLeft--;
    bytesLeft = Math.max(0, bytesLeft - bytes);
    served = true;
    lastSentNanos = now;
  }

  /** Returns whether the message or byte limit has been reached. */
  boolean isDone() {
    return messagesLeft <= 0 || (request.maxBytes() > 0 && bytesLeft <= 0);
  }

  boolean isExpired(long now) {
    return !request.expires().isZero() && expiresAt - now <= 0;
  }

  /** Returns whether the request ends when no message is available. */
  boolean endsWhenDrained() {
    return request.noWait() && (served || request.expires().isZero());
  }

  /** Returns whether at least one message was sent. */
  boolean isServed() {
    return served;
  }

  /** Returns whether a heartbeat is due and, if so, restarts the interval. */
  boolean pollHeartbeat(long now) {
    if (request.heartbeat().isZero() || now - lastSentNanos < request.heartbeat().toNanos()) {
      return false;
    }
    lastSentNanos = now;
    return true;
  }

  /** Returns the time until the expiry or next heartbeat, capped at {@code max}. */
  long nanosToNextEvent(long now, long max) {
    long nanos = max;
    if (!request.expires().isZero()) {
      nanos = Math.min(nanos, expiresAt - now);
    }
    if (!request.heartbeat().isZero()) {
      nanos = Math.min(nanos, lastSentNanos + request.heartbeat().toNanos() - now);
    }
    return Math.max(0, nanos);
  }
}
