package io.holdfast.net.remote;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.command.VitalCommands;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request to be made until it is answered.
 *
 * @param subject for people: the operation and the thing it is done to
 * @param lane whether it may be refused locally
 * @param effect what repeating it does
 * @param message makes the message of each attempt
 * @param existence asked once nobody serves the request, which is then made again until somebody
 *     does; null: that nobody does is the answer
 * @param writeBytes the size of a write to a bucket, or -1 for any other request
 */
record Call(
    Supplier<String> subject,
    Lane lane,
    Effect effect,
    Attempt message,
    @Nullable Existence existence,
    int writeBytes) {
  Call(
      Supplier<String> subject,
      Lane lane,
      Effect effect,
      Attempt message,
      @Nullable Existence existence) {
    this(subject, lane, effect, message, existence, -1);
  }

  Call(Supplier<String> subject, Lane lane, Effect effect, Attempt message) {
    this(subject, lane, effect, message, null);
  }

  Call(String subject, Lane lane, Effect effect, Attempt message) {
    this(() -> subject, lane, effect, message);
  }

  /** Returns this call marked as a write of {@code bytes}. */
  Call writing(int bytes) {
    return new Call(subject, lane, effect, message, existence, bytes);
  }

  /** For people: the operation and the thing it is done to. */
  String what() {
    return subject.get();
  }

  /** Whether the circuit breaker and the limit on requests in flight apply. */
  enum Lane {
    /** They do. */
    NORMAL,
    /** They do not: renewals, releases and the upkeep of watches (guarantee G35). */
    RESERVED;

    /**
     * That of a write: reserved for what keeps or frees what the writer knows to hold. A delete of
     * whatever there is may wait, since nothing bounds the reserved lane.
     */
    static Lane of(List<Operation> operations, List<Condition> conditions) {
      return conditions.stream().anyMatch(Condition.KeyAt.class::isInstance)
              && VitalCommands.include(operations, conditions)
          ? RESERVED
          : NORMAL;
    }
  }

  /** What repeating a request does. */
  enum Effect {
    /** Nothing: it changes nothing. */
    READ,
    /** Nothing more: it carries a number, or its second time has no further effect. */
    REPEATABLE,
    /** It could happen twice, so it is repeated only when the first certainly did not leave. */
    ONCE
  }

  /** Makes the message of one attempt. */
  @FunctionalInterface
  interface Attempt {
    /** The message when {@code millisLeft} remain until the call's outcome is due; at least 1. */
    Link.Outgoing message(long millisLeft);
  }

  /** Finds out whether there is what a request is about. */
  @FunctionalInterface
  interface Existence {
    /** Fails with {@link io.holdfast.kv.NotFoundException} when there is not. */
    CompletionStage<?> ask();
  }

  /** A read of one unchanging message. */
  static Call read(String what, Link.Outgoing message) {
    return new Call(what, Lane.NORMAL, Effect.READ, left -> message);
  }
}
