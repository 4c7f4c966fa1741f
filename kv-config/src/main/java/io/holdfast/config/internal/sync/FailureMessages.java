package io.holdfast.config.internal.sync;

import io.holdfast.kv.Waiting;
import org.jspecify.annotations.Nullable;

/** Formats the failures of futures for messages. */
public final class FailureMessages {
  private FailureMessages() {}

  /** Returns the message of {@code failure}, after unwrapping completion exceptions. */
  public static String text(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Waiting.causeOf(failure);
    return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
  }
}
