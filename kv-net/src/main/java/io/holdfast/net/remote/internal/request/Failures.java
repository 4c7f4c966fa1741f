package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.net.internal.json.MalformedJsonException;
import java.util.concurrent.CompletionException;

/** Unwraps and translates the failures of futures. */
public final class Failures {
  private Failures() {}

  /** Returns the cause as an unchecked exception, for rethrowing in another stage. */
  static RuntimeException rethrown(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return cause instanceof RuntimeException known ? known : new CompletionException(cause);
  }

  /** Returns the cause as a {@link HoldfastException}, wrapping it if necessary. */
  public static HoldfastException translate(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    if (cause instanceof HoldfastException known) {
      return known;
    }
    String detail =
        cause instanceof MalformedJsonException
            ? "the server's reply is malformed: "
            : "unexpected failure: ";
    return new UnavailableException(detail + cause.getMessage(), cause);
  }
}
