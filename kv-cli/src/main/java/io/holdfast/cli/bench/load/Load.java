package io.holdfast.cli.bench.load;

import java.time.Duration;

/** A workload prepared for one server. Not thread-safe. */
public interface Load extends AutoCloseable {
  /** Measures one round. Returns in bounded time even if the server hangs. */
  RoundResult round(Duration length) throws InterruptedException;

  /** Loads the target for {@code length} without measuring. */
  default void warmUp(Duration length) throws InterruptedException {
    round(length);
  }

  @Override
  void close();
}
