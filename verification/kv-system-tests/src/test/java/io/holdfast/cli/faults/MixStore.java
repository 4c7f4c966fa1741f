package io.holdfast.cli.faults;

import io.holdfast.simulation.history.Op.Outcome;
import org.jspecify.annotations.Nullable;

/** The calls of one client library on one bucket. Used by one thread. */
interface MixStore {
  /** What was found: a value at a revision. */
  record Found(String value, long revision) {}

  /** A failed call, with what its caller knows about the outcome. */
  final class ToldException extends Exception {
    private static final long serialVersionUID = 1;

    private final Outcome outcome;

    ToldException(Outcome outcome, Throwable cause) {
      super(cause);
      this.outcome = outcome;
    }

    Outcome outcome() {
      return outcome;
    }
  }

  @Nullable Found get(String key) throws ToldException, InterruptedException;

  /** Returns the new revision, as do the next two methods. */
  long put(String key, String value) throws ToldException, InterruptedException;

  long create(String key, String value) throws ToldException, InterruptedException;

  long update(String key, String value, long expected) throws ToldException, InterruptedException;

  /** Returns the marker's revision, or 0 if the client library does not report it. */
  long delete(String key) throws ToldException, InterruptedException;

  void close() throws InterruptedException;
}
