package io.holdfast.net.jetstream;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts JetStream API requests and errors since startup. Thread-safe, but the two counters are not read atomically.
 */
final class ApiCounts {
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();

  void request() {
    requests.increment();
  }

  void error() {
    errors.increment();
  }

  long requests() {
    return requests.sum();
  }

  long errors() {
    return errors.sum();
  }
}
