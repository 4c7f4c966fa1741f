package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.remote.internal.connection.AttemptFailedException.Kind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Collects what happened at each address while a client makes its first connection. Confined to the
 * mailbox of its {@link Failover}.
 */
final class FirstFailures {
  private final String urls;
  private final Map<String, AttemptFailedException> byAddress = new LinkedHashMap<>();

  /** A failure that needs no explanation, such as a refused password. */
  private @Nullable Throwable definite;

  /** Creates an empty collection. {@code urls} must not contain credentials. */
  FirstFailures(String urls) {
    this.urls = urls;
  }

  /** Records the latest failure at an address or host name. */
  void add(String address, Throwable failure) {
    if (failure instanceof RuntimeException || failure instanceof Error) {
      definite = failure;
    } else if (failure instanceof AttemptFailedException known) {
      byAddress.put(address, known);
    } else {
      String reason =
          failure instanceof TimeoutException
              ? "the server did not answer in time, try again"
              : "the connection broke after the login, try again";
      byAddress.put(address, new AttemptFailedException(Kind.UNAVAILABLE, reason));
    }
  }

  /** Returns the exception for the caller. */
  Throwable toException() {
    if (definite != null) {
      return definite;
    }
    List<String> reasons =
        byAddress.values().stream()
            .map(each -> String.valueOf(each.getMessage()))
            .distinct()
            .toList();
    if (reasons.isEmpty()) {
      return new UnavailableException(
          "cannot connect to " + urls + ": the server closed the connection, try again");
    }
    String text = "cannot connect to " + urls + ": " + String.join("; ", reasons);

    return byAddress.values().stream().allMatch(each -> each.kind() == Kind.REJECTED_CLIENT)
        ? new UnauthorisedException(text)
        : new UnavailableException(text);
  }
}
