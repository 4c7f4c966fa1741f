package io.holdfast.kv.internal.logging;

import java.io.PrintWriter;
import java.io.Writer;
import org.jspecify.annotations.Nullable;

/** Describes an application's objects, whose {@code toString} or {@code getMessage} may throw. */
public final class Printable {
  private Printable() {}

  /** Like {@link String#valueOf(Object)}. */
  public static String text(@Nullable Object value) {
    if (value == null) {
      return "null";
    }
    try {
      return String.valueOf(value.toString());
    } catch (Throwable unprintable) {
      return substitute(value, unprintable);
    }
  }

  /** Like {@link Throwable#getMessage}. */
  public static @Nullable String message(Throwable failure) {
    try {
      return failure.getMessage();
    } catch (Throwable unprintable) {
      return substitute(failure, unprintable);
    }
  }

  /** Returns {@code failure} if it can be printed, or else a stand-in with its stack trace. */
  static Throwable failure(Throwable failure) {
    try {
      var _ = failure.getMessage();
      failure.printStackTrace(new PrintWriter(Writer.nullWriter()));
      return failure;
    } catch (Throwable unprintable) {
      return standIn(failure);
    }
  }

  /** Like {@link #failure}, for a future, whose later stages hang if {@code toString} throws. */
  public static Throwable forFuture(Throwable failure) {
    try {
      var _ = failure.toString();
      return failure;
    } catch (Throwable unprintable) {
      return standIn(failure);
    }
  }

  private static Throwable standIn(Throwable failure) {
    try {
      var standIn = new RuntimeException(text(failure));
      standIn.setStackTrace(failure.getStackTrace());
      return standIn;
    } catch (OutOfMemoryError full) {
      return failure;
    }
  }

  private static String substitute(Object value, Throwable unprintable) {
    return "%s (printing it threw %s)"
        .formatted(value.getClass().getName(), unprintable.getClass().getName());
  }
}
