package io.holdfast.net.server.internal.jetstream.consumer;

import io.holdfast.net.server.internal.connection.Interest;
import io.holdfast.net.server.internal.connection.Router;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The bounded round-robin queue of a consumer's pull requests. Drops requests whose reply subject
 * has no subscriber. Confined to the consumer's thread.
 */
final class WaitingRequests {
  private final Router router;
  private final int max;
  private final Deque<WaitingRequest> requests = new ArrayDeque<>();

  private boolean allBacklogged;

  WaitingRequests(Router router, int max) {
    this.router = router;
    this.max = max;
  }

  int size() {
    return requests.size();
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** Adds a request. Returns false if the queue is full. */
  boolean add(WaitingRequest request) {
    if (requests.size() >= max) {
      requests.removeIf(waiting -> router.interest(waiting.replyTo()).isEmpty());
    }
    return requests.size() < max && requests.add(request);
  }

  /** A request to serve and the subscribers of its reply subject. */
  record Turn(WaitingRequest request, Interest interest) {}

  /**
   * Returns the next request whose client has no backlog, or null. {@code whenRoom} runs when a
   * backlog drains; pass the same instance each time (see {@link Interest#whenRoom}).
   */
  @Nullable Turn next(Runnable whenRoom) {
    allBacklogged = false;
    for (int remaining = requests.size(); remaining > 0; remaining--) {
      WaitingRequest first = requests.removeFirst();
      Interest interest = router.interest(first.replyTo());
      if (interest.isEmpty()) {
        continue;
      }
      if (interest.hasRoom()) {
        requests.addFirst(first);
        allBacklogged = false;
        return new Turn(first, interest);
      }
      requests.addLast(first);
      allBacklogged = true;
      interest.whenRoom(whenRoom);
    }
    return null;
  }

  /** Returns whether the last call of {@link #next} found only clients with a backlog. */
  boolean allBacklogged() {
    return allBacklogged;
  }

  /** Moves the first request to the back of the queue, or removes it if it is complete. */
  void served(WaitingRequest request) {
    requests.removeFirst();
    if (!request.isDone()) {
      requests.addLast(request);
    } else if (request.bytesLeft() > 0) {
      sendStatus(request, "409 Batch Completed");
    }
  }

  /** Ends a request with a status. */
  void end(WaitingRequest request, String status) {
    requests.remove(request);
    sendStatus(request, status);
  }

  /** Ends the {@code no_wait} requests when no more messages are available. */
  void endNoWaitRequests() {
    requests.removeIf(request -> {
      if (!request.endsWhenDrained()) {
        return false;
      }
      if (request.isServed()) {
        sendStatus(request, "408 Request Timeout");
      } else {
        router.send(ControlMessages.status(request.replyTo(), "404 No Messages"));
      }
      return true;
    });
  }

  /** Ends the requests that have timed out. */
  void expire(long now) {
    requests.removeIf(request -> {
      boolean expired = request.isExpired(now);
      if (expired) {
        sendStatus(request, "408 Request Timeout");
      }
      return expired;
    });
  }

  /** Sends due heartbeats, except to clients that still have a backlog to read. */
  void sendHeartbeats(long now, long consumerSequence, long streamSequence) {
    for (WaitingRequest request : requests) {
      if (request.pollHeartbeat(now) && router.interest(request.replyTo()).hasRoom()) {
        router.send(
            ControlMessages.heartbeat(request.replyTo(), consumerSequence, streamSequence, null));
      }
    }
  }

  /** Returns the time until the next expiry or heartbeat, capped at {@code max}. */
  long nanosToNextEvent(long now, long max) {
    long nanos = max;
    for (WaitingRequest request : requests) {
      nanos = request.nanosToNextEvent(now, nanos);
    }
    return nanos;
  }

  /** Ends all requests with a status. */
  void endAll(String status) {
    requests.forEach(request -> router.send(ControlMessages.status(request.replyTo(), status)));
    requests.clear();
  }

  private void sendStatus(WaitingRequest request, String status) {
    router.send(
        ControlMessages.ended(
            request.replyTo(), status, request.messagesLeft(), request.bytesLeft()));
  }
}
