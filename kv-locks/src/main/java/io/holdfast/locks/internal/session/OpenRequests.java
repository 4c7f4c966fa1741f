package io.holdfast.locks.internal.session;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.internal.Supervisor;
import io.holdfast.kv.time.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The unanswered requests of a session. An error can swallow a reply on its way, which then counts
 * as an unknown outcome. Confined to the session's mailbox.
 */
final class OpenRequests {
  private final Clock clock;
  private final Set<Request> open = new LinkedHashSet<>();

  OpenRequests(Clock clock) {
    this.clock = clock;
  }

  /** One request, which ends once. */
  final class Request {
    private final long sentNanos = clock.nanos();
    private final Consumer<Throwable> onError;

    private Request(Consumer<Throwable> onError) {
      this.onError = onError;
    }

    /** Returns false if the request has already ended. */
    boolean end() {
      return open.remove(this);
    }

    void fail(Throwable error) {
      if (end()) {
        onError.accept(error);
      }
    }

    void abandon() {
      fail(new IndeterminateException("the store's reply was lost inside this process"));
    }
  }

  Request add(Consumer<Throwable> onError) {
    var request = new Request(onError);
    open.add(request);
    return request;
  }

  List<Request> all() {
    return List.copyOf(open);
  }

  /** Returns the requests whose replies cannot come any more. */
  List<Request> overdue() {
    long oldest = clock.nanos() - Supervisor.REPLY_TIMEOUT.toNanos();
    return open.stream().takeWhile(request -> request.sentNanos - oldest < 0).toList();
  }
}
