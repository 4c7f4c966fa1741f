package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports that the client is waiting for its server.
 *
 * @param waited the age of the oldest call
 * @param limit see {@link FailoverTiming}
 * @param writeBytes the size of the unanswered writes
 * @param renewal a lease renewal that is older than the limit, or null
 * @param leaseLeft the least time that is left for a pending renewal, or zero to allow no patience
 */
public record Overdue(
    Duration waited,
    Duration limit,
    long writeBytes,
    @Nullable Renewal renewal,
    Duration leaseLeft) {
  /** A lease renewal in progress. Thread-safe. */
  public interface Renewal {
    boolean isDone();

    /**
     * Sends a copy over another connection, unless the call has ended. The reply does not complete
     * the call.
     *
     * @return whether that server decided the request
     */
    CompletionStage<Boolean> sendOver(Function<Outgoing, CompletionStage<Incoming>> connection);
  }
}
