package io.holdfast.config;

import io.holdfast.kv.Waiting;
import org.jspecify.annotations.Nullable;

/** Formats the failures of futures for messages. */
final class Failures {
  private Failures() {}

  /** Returns the message of {@code failure}, after unwrapping completion exceptions. */
  static String text(@Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Waiting.causeOf(failure);
    return cause == null || cause.getMessage() == null ? String.valueOf(cause) : cause.getMessage();
  }
}
