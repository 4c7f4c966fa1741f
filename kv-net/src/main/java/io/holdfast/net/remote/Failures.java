package io.holdfast.net.remote;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.json.MalformedJsonException;
import java.util.concurrent.CompletionException;

/**
 * Unwraps and translates the failures of futures.
 */
final class Failures {
  private Failures() {}

  /**
 * Returns the cause as an unchecked exception, for rethrowing in another stage.
 */
  static RuntimeException rethrown(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return cause instanceof RuntimeException known ? known : new CompletionException(cause);
  }

  /**
 * Returns the cause as a {@link HoldfastException}, wrapping it if necessary.
 */
  static HoldfastException ours(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    if (cause instanceof HoldfastException known) {
      return known;
    }
    String told =
        cause instanceof MalformedJsonException
            ? "the server's reply is malformed: "
            : "unexpected failure: ";
    return new UnavailableException(told + cause.getMessage(), cause);
  }
}
