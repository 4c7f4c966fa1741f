package io.holdfast.cli.faults;

import io.holdfast.testkit.history.Op.Outcome;
import org.jspecify.annotations.Nullable;

/** The calls of one client library on one bucket. Used by one thread. */
interface MixStore {
  /** What was found: a value at a revision. */
  record Found(String value, long revision) {}

  /** A call did not end well, and this is what its caller knows of it. */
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

  /** The new revision, as from the next two. */
  long put(String key, String value) throws ToldException, InterruptedException;

  long create(String key, String value) throws ToldException, InterruptedException;

  long update(String key, String value, long expected) throws ToldException, InterruptedException;

  /** The revision of the marker; 0 where the client library does not tell it. */
  long delete(String key) throws ToldException, InterruptedException;

  void close() throws InterruptedException;
}
