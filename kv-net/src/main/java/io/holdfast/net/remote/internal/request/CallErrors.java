package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.net.internal.wire.WireError;
import io.holdfast.net.remote.internal.connection.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The errors of a call without a final reply. Their type tells if a write may have been applied.
 */
record CallErrors(Call call, Transport transport) {
  HoldfastException malformedReply(MalformedJsonException cause) {
    String detail = call.describe() + ": " + transport.url() + " sent a malformed reply";
    return call.effect() == Call.Effect.READ
        ? new UnavailableException(detail, cause)
        : new IndeterminateException(detail + "; read the current state before retrying", cause);
  }

  /** Returns the error of a write of which an attempt may have taken effect. */
  HoldfastException indeterminate(String reason, int attempts, @Nullable WireError last) {
    // The server's text is not quoted, because it says that nothing was written.
    boolean diskFull = last != null && WireErrors.reportsLackOfSpace(last);
    return new IndeterminateException(
        detail(reason)
            + " after "
            + attempts
            + " attempt(s); the write may have been applied, so read the current state "
            + "before retrying"
            + (diskFull ? "; a server also reported that the disk has no space" : "")
            + disconnectReason());
  }

  HoldfastException withoutEffect(String reason, @Nullable WireError last) {
    if (last == null) {
      return new UnavailableException(detail(reason) + disconnectReason());
    }
    String detail = detail(reason) + "; last server error: " + last.description();
    return WireErrors.isOverload(last)
        ? new OverloadedException(detail)
        : new UnavailableException(detail);
  }

  HoldfastException denied(String subject) {
    return new UnauthorisedException(
        "%s: the server at %s does not permit publishing to '%s': %s"
            .formatted(call.describe(), transport.url(), subject, RequiredRight.remedy(subject)));
  }

  HoldfastException queuedTooLong() {
    return new OverloadedException(
        "%s: not sent, because earlier writes to %s are still unanswered; retry with fewer at a time"
            .formatted(call.describe(), transport.url()));
  }

  HoldfastException tooManyInFlight(int limit) {
    return new OverloadedException(
        "%s: %s requests to %s are in flight already; try again later"
            .formatted(call.describe(), limit, transport.url()));
  }

  HoldfastException breakerOpen() {
    return new UnavailableException(
        ("%s: the server at %s did not respond to recent requests, so the circuit breaker is open;"
                + " nothing was sent, retry later%s")
            .formatted(call.describe(), transport.url(), disconnectReason()));
  }

  HoldfastException closed() {
    return new StoreClosedException(
        "%s: the store connected to %s is closed".formatted(call.describe(), transport.url()));
  }

  private String detail(String reason) {
    return call.describe() + " at " + transport.url() + ": " + reason;
  }

  private String disconnectReason() {
    return transport.connected() ? "" : "; " + transport.disconnectReason();
  }
}
