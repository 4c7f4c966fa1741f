package io.holdfast.config.internal.sync;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Printable;
import org.jspecify.annotations.Nullable;

/** Formats the failures of futures for messages. */
public final class FailureMessages {
  private FailureMessages() {}

  /** Returns the message of {@code failure}, after unwrapping completion exceptions. */
  public static String text(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Waiting.causeOf(failure);
    String message = cause == null ? null : Printable.message(cause);
    return message == null ? Printable.text(cause) : message;
  }
}
