package io.holdfast.net.jetstream;

import io.holdfast.net.connection.Interest;
import io.holdfast.net.connection.Router;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The bounded round-robin queue of a consumer's pull requests. Drops requests whose reply subject has no subscriber. Confined to the consumer's thread.
 */
final class WaitingRequests {
  private final Router router;
  private final int most;
  private final Deque<WaitingRequest> requests = new ArrayDeque<>();

  
  private boolean lackRoom;

  WaitingRequests(Router router, int most) {
    this.router = router;
    this.most = most;
  }

  int size() {
    return requests.size();
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /**
 * Adds a request. Returns false if the queue is full.
 */
  boolean add(WaitingRequest request) {
    if (requests.size() >= most) {
      requests.removeIf(waiting -> router.interest(waiting.replyTo()).isEmpty());
    }
    return requests.size() < most && requests.add(request);
  }

  /**
 * A request to serve and the subscribers of its reply subject.
 */
  record Turn(WaitingRequest request, Interest interest) {}

  /**
 * Returns the next request whose client has no backlog, or null. {@code whenRoom} runs when a backlog drains; pass the same instance each time (see {@link Interest#whenRoom}).
 */
  @Nullable Turn next(Runnable whenRoom) {
    lackRoom = false;
    for (int looked = requests.size(); looked > 0; looked--) {
      WaitingRequest first = requests.removeFirst();
      Interest interest = router.interest(first.replyTo());
      if (interest.isEmpty()) {
        continue;
      }
      if (interest.hasRoom()) {
        requests.addFirst(first);
        lackRoom = false;
        return new Turn(first, interest);
      }
      requests.addLast(first);
      lackRoom = true;
      interest.whenRoom(whenRoom);
    }
    return null;
  }

  /**
 * Returns whether the last call of {@link #next} found only clients with a backlog.
 */
  boolean lackRoom() {
    return lackRoom;
  }

  /**
 * Moves the first request to the back of the queue, or removes it if it is complete.
 */
  void served(WaitingRequest request) {
    requests.removeFirst();
    if (!request.isDone()) {
      requests.addLast(request);
    } else if (request.bytesLeft() > 0) {
      tell(request, "409 Batch Completed");
    }
  }

  /** Ends a request with a status. */
  void end(WaitingRequest request, String status) {
    requests.remove(request);
    tell(request, status);
  }

  /**
 * Ends the {@code no_wait} requests when no more messages are available.
 */
  void nothingMore() {
    requests.removeIf(
        request -> {
          if (!request.endsWithoutMore()) {
            return false;
          }
          if (request.isServed()) {
            tell(request, "408 Request Timeout");
          } else {
            router.send(ControlMessages.status(request.replyTo(), "404 No Messages"));
          }
          return true;
        });
  }

  /**
 * Ends the requests that have timed out.
 */
  void expire(long now) {
    requests.removeIf(
        request -> {
          boolean expired = request.isExpired(now);
          if (expired) {
            tell(request, "408 Request Timeout");
          }
          return expired;
        });
  }

  /**
 * Sends due heartbeats, except to clients that still have a backlog to read.
 */
  void beat(long now, long consumerSequence, long streamSequence) {
    for (WaitingRequest request : requests) {
      if (request.beats(now) && router.interest(request.replyTo()).hasRoom()) {
        router.send(
            ControlMessages.heartbeat(request.replyTo(), consumerSequence, streamSequence, null));
      }
    }
  }

  /**
 * Returns the time until the next expiry or heartbeat, capped at {@code most}.
 */
  long nanosToNextLook(long now, long most) {
    long nanos = most;
    for (WaitingRequest request : requests) {
      nanos = request.nanosToNextLook(now, nanos);
    }
    return nanos;
  }

  /**
 * Ends all requests with a status.
 */
  void endAll(String status) {
    requests.forEach(request -> router.send(ControlMessages.status(request.replyTo(), status)));
    requests.clear();
  }

  private void tell(WaitingRequest request, String status) {
    router.send(
        ControlMessages.ended(
            request.replyTo(), status, request.messagesLeft(), request.bytesLeft()));
  }
}
