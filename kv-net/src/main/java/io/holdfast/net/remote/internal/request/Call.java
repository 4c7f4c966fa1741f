package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.LockWrites;
import io.holdfast.net.remote.internal.connection.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request and its retry policy.
 *
 * @param description describes the operation and its target in error messages
 * @param lane whether the client may reject the call under load
 * @param effect whether the call is safe to retry
 * @param message builds the message for each attempt
 * @param existence checks whether the target still exists after the first "no responders" reply; if
 *     null, only JetStream API requests are retried after such a reply
 * @param writeBytes the size of a write to a bucket, or -1 for any other request
 * @param lease the TTL of the lease that the call renews, zero if that is unknown, or null if it
 *     renews none
 * @param keys what a write changes, so that its retry does not undo a later write
 */
public record Call(
    Supplier<String> description,
    Lane lane,
    Effect effect,
    Attempt message,
    @Nullable ExistenceCheck existence,
    int writeBytes,
    @Nullable Duration lease,
    List<String> keys) {
  public Call(
      Supplier<String> description,
      Lane lane,
      Effect effect,
      Attempt message,
      @Nullable ExistenceCheck existence) {
    this(description, lane, effect, message, existence, -1, null, List.of());
  }

  public Call(Supplier<String> description, Lane lane, Effect effect, Attempt message) {
    this(description, lane, effect, message, null);
  }

  public Call(String description, Lane lane, Effect effect, Attempt message) {
    this(() -> description, lane, effect, message);
  }

  /** Returns this call marked as a write of {@code bytes}. */
  public Call writing(int bytes) {
    return new Call(description, lane, effect, message, existence, bytes, lease, keys);
  }

  /** Returns this call marked as the renewal of a lease, unless {@code ttl} is null. */
  public Call renewing(@Nullable Duration ttl) {
    return new Call(description, lane, effect, message, existence, writeBytes, ttl, keys);
  }

  /** Returns this call marked as a write to the keys of some operations. */
  public Call changing(String bucket, List<Operation> operations) {
    List<String> changed =
        operations.stream().map(operation -> bucket + " " + operation.key()).toList();
    return new Call(description, lane, effect, message, existence, writeBytes, lease, changed);
  }

  /** Describes the operation and its target for error messages. */
  String describe() {
    return description.get();
  }

  /** Whether the circuit breaker and the limit on requests in flight apply. */
  public enum Lane {
    /** Subject to the circuit breaker and the in-flight limit. */
    NORMAL,
    /** Like {@link #NORMAL}, for a lock client's own records, whose order that client keeps. */
    LOCKS,
    /**
     * Exempt from both, for lease renewals, lock releases and watch maintenance (guarantee G35).
     */
    RESERVED;

    /**
     * Selects the lane of a write. The reserved lane is unbounded, so it excludes the unconditional
     * deletes with which any number of waiters can leave.
     */
    public static Lane of(List<Operation> operations, List<Condition> conditions) {
      if (!conditions.isEmpty() && LockWrites.hasPriority(operations)) {
        return RESERVED;
      }
      return LockWrites.isOfProtocol(operations) ? LOCKS : NORMAL;
    }
  }

  /** Whether a request is safe to retry. */
  public enum Effect {
    /** The request changes nothing. */
    READ,
    /** The request is idempotent or deduplicated by the server. */
    IDEMPOTENT,
    /**
     * The request could be applied twice, so it is retried only if no earlier attempt can have
     * taken effect.
     */
    ONCE
  }

  /** Builds the message for one attempt. */
  @FunctionalInterface
  public interface Attempt {
    /** Returns the message, given the time until the call's deadline (at least 1 ms). */
    Transport.Outgoing message(long millisLeft);
  }

  /** The message of a write that can be part of a chain; see {@link WriteOrder}. */
  public interface Link extends Attempt {
    /** Returns the request number. */
    long number();

    /**
     * Returns the message that follows request {@code after}, starts a chain if that is 0, or is
     * outside any chain if it is -1.
     */
    Transport.Outgoing message(long millisLeft, long after);

    @Override
    default Transport.Outgoing message(long millisLeft) {
      return message(millisLeft, -1);
    }
  }

  /** Checks whether the target of a request exists. */
  @FunctionalInterface
  public interface ExistenceCheck {
    /** Fails with {@link io.holdfast.kv.NotFoundException} if the target does not exist. */
    CompletionStage<?> check();
  }

  /** Creates a read that sends the same message on every attempt. */
  public static Call read(String describe, Transport.Outgoing message) {
    return new Call(describe, Lane.NORMAL, Effect.READ, left -> message);
  }
}
