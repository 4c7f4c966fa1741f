package io.holdfast.net.server.internal.jetstream.wire;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts JetStream API requests and errors since startup. Thread-safe, but the two counters are not
 * read atomically.
 */
public final class ApiCounts {
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();

  void request() {
    requests.increment();
  }

  void error() {
    errors.increment();
  }

  public long requests() {
    return requests.sum();
  }

  public long errors() {
    return errors.sum();
  }
}
