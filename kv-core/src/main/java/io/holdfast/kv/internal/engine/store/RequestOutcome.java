package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.engine.command.Outcome;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The outcome tag of request metrics. */
enum RequestOutcome {
  OK,
  /** A healthy store rejected the request because of a condition or limit. */
  REFUSED,
  OVERLOADED,
  UNAVAILABLE,
  INDETERMINATE;

  String tag() {
    return name().toLowerCase(Locale.ROOT);
  }

  static RequestOutcome of(@Nullable Object answer, @Nullable Throwable failure) {
    if (failure == null) {
      boolean refused =
          answer instanceof Outcome.Refused || answer instanceof Transaction.Result.Refused;
      return refused ? REFUSED : OK;
    }
    Throwable cause = Waiting.causeOf(failure);
    if (cause instanceof IndeterminateException) {
      return INDETERMINATE;
    }
    if (cause instanceof OverloadedException) {
      return OVERLOADED;
    }
    boolean broken =
        cause instanceof UnavailableException
            || cause instanceof DamagedException
            || !(cause instanceof HoldfastException);
    return broken ? UNAVAILABLE : REFUSED;
  }
}
