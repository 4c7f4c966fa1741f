package io.holdfast.cli.faults;

import io.nats.client.JetStreamApiException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Retries for up to a minute, because a leader may have to be elected first. Stateless. */
final class Insist {
  private static final long NANOS = TimeUnit.SECONDS.toNanos(60);

  private Insist() {}

  /** What may fail while there is no leader. */
  @FunctionalInterface
  interface Attempt<T> {
    T make() throws IOException, JetStreamApiException, InterruptedException;
  }

  static <T> T on(String what, Attempt<T> attempt) throws IOException, InterruptedException {
    long end = System.nanoTime() + NANOS;
    while (true) {
      try {
        return attempt.make();
      } catch (JetStreamApiException | IOException | IllegalStateException notYet) {
        if (System.nanoTime() > end) {
          throw new IOException(what + " was not possible: " + notYet.getMessage(), notYet);
        }
        TimeUnit.MILLISECONDS.sleep(50); // between two attempts; bounded above
      }
    }
  }
}
