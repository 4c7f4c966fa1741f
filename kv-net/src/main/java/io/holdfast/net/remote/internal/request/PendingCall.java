package io.holdfast.net.remote.internal.request;

import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.net.extension.WireError;
import io.holdfast.net.json.MalformedJsonException;
import io.holdfast.net.remote.internal.connection.Overdue;
import io.holdfast.net.remote.internal.connection.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call to completion, including retries and its timeout.
 *
 * <p>The caller's thread makes the first attempt and touches no state after sending it. From then
 * on, state is confined to the mailbox, except for the future, the subject and the wake-up time.
 * All attempts are equivalent, so a reply to any of them can complete the call.
 */
final class PendingCall implements Overdue.Renewal {
  /** How long a write can take that an overloaded server has accepted. */
  private static final long BUSY_WRITE_NANOS = Duration.ofSeconds(3).toNanos();

  private final Call call;
  private final Transport transport;
  private final Clock clock;
  private final DeadlineTimer deadlineTimer;
  private final long startedNanos;
  private final long deadlineNanos;
  private final long attemptNanos;
  private final IntervalFunction backoff;
  private final Mailbox mailbox;
  private final CompletableFuture<Reply> outcome = new CompletableFuture<>();

  private int attempts;

  /** The number of attempts that may have taken effect. */
  private int undecided;

  private boolean backingOff;
  private boolean existenceChecked;
  private @Nullable WireError lastError;
  private int retries;
  private long sentNanos;
  private volatile String subject = "";
  private volatile long dueNanos;
  private volatile boolean superseded;

  /**
   * Prepares a call without sending it.
   *
   * @param deadlineNanos the call's deadline on {@code clock}
   * @param executor runs the mailbox and therefore the future's callbacks
   */
  PendingCall(
      Call call,
      Transport transport,
      Clock clock,
      DeadlineTimer deadlineTimer,
      long deadlineNanos,
      Duration attemptTimeout,
      IntervalFunction backoff,
      Executor executor) {
    this.call = call;
    this.transport = transport;
    this.clock = clock;
    this.deadlineTimer = deadlineTimer;
    this.startedNanos = clock.nanos();
    this.deadlineNanos = deadlineNanos;
    this.attemptNanos = attemptTimeout.toNanos();
    this.backoff = backoff;
    this.mailbox = new Mailbox(executor);
  }

  /** Returns the result, which is completed in the mailbox. */
  CompletableFuture<Reply> outcome() {
    return outcome;
  }

  /**
   * Returns the number of attempts sent. Call only from the mailbox or a callback of the result.
   */
  int attempts() {
    return attempts;
  }

  /** Returns when the last attempt was sent. Call only as for {@link #attempts}. */
  long sentNanos() {
    return sentNanos;
  }

  String describe() {
    return call.describe();
  }

  long startedNanos() {
    return startedNanos;
  }

  int writeBytes() {
    return Math.max(0, call.writeBytes());
  }

  boolean isRenewal() {
    return call.lease() != null;
  }

  @Override
  public boolean isDone() {
    return outcome.isDone();
  }

  @Override
  public CompletionStage<Boolean> sendOver(
      Function<Transport.Outgoing, CompletionStage<Transport.Incoming>> connection) {
    return CompletableFuture.completedFuture(connection)
        .thenComposeAsync(
            other -> {
              if (outcome.isDone() || left() <= 0) {
                return CompletableFuture.completedFuture(false);
              }
              attempts++;
              undecided++;
              return other.apply(nextMessage()).thenApply(PendingCall::isDecision);
            },
            mailbox);
  }

  private static boolean isDecision(Transport.Incoming answer) {
    Reply reply = Reply.of(answer, 1);
    return !reply.isNoResponders()
        && reply
            .error()
            .filter(error -> WireErrors.isRetryable(error) || WireErrors.isIndeterminate(error))
            .isEmpty();
  }

  private Transport.Outgoing nextMessage() {
    return call.message().message(Math.max(1, left() / 1_000_000));
  }

  boolean uses(String publishSubject) {
    return subject.equals(publishSubject);
  }

  /** Returns the next wake-up time on the monotonic clock. */
  long dueNanos() {
    return dueNanos;
  }

  /** Retries or times out the call if its wake-up time has passed. */
  void wake() {
    mailbox.execute(
        () -> {
          if (!outcome.isDone() && clock.nanos() - dueNanos >= 0) {
            due();
          }
        });
  }

  /** Sends the first attempt on the calling thread to save a thread switch. Call once, first. */
  void start() {
    attempt();
  }

  /**
   * Retries immediately if that is safe, because the request may have been lost with the old
   * connection.
   */
  void retryAfterReconnect() {
    mailbox.execute(
        () -> {
          if (!outcome.isDone() && (backingOff || canRetry())) {
            attempt();
          }
        });
  }

  /** Records that a later write to the same key has been made. Thread-safe. */
  void supersede() {
    superseded = true;
  }

  /** Fails the call unless it has completed. */
  void fail(HoldfastException failure) {
    mailbox.execute(() -> finish(failure));
  }

  /** Aborts the call. It fails as indeterminate if a write may have been applied. */
  void abort(String reason) {
    mailbox.execute(() -> finish(unanswered(reason)));
  }

  private void attempt() {
    long left = left();
    if (left <= 0) {
      var timeout = Duration.ofMillis(Math.round((deadlineNanos - startedNanos) / 1e6));
      finish(unanswered("no answer within " + DurationText.display(timeout)));
      return;
    }
    if (superseded && undecided == 0 && lastError != null && WireErrors.isOverload(lastError)) {
      finish(unanswered("refused, and not sent again after a later write to its key"));
      return;
    }
    if (!transport.connected()) {
      scheduleRetry();
      return;
    }
    backingOff = false;
    var message = nextMessage();
    subject = message.subject();
    sentNanos = clock.nanos();
    attempts++;
    undecided++;
    dueIn(call.effect() == Call.Effect.ALWAYS_ANSWERED ? left : Math.min(left, attemptNanos));
    transport
        .request(message)
        .whenComplete(
            (answer, failure) -> mailbox.execute(() -> onAttemptComplete(answer, failure)));
  }

  private void onAttemptComplete(Transport.@Nullable Incoming answer, @Nullable Throwable failure) {
    if (outcome.isDone()) {
      return;
    }
    if (answer != null) {
      onReply(answer);
      return;
    }
    if (failure instanceof HoldfastException refused) {
      finish(refused);
      return;
    }
    if (failure instanceof Transport.NotSentException) {
      undecided--;
    }
    if (canRetry()) {
      scheduleRetry();
    }
  }

  private void onReply(Transport.Incoming answer) {
    Reply reply;
    try {
      reply = Reply.of(answer, undecided);
    } catch (MalformedJsonException e) {
      finish(malformedReply(e));
      return;
    }
    if (reply.isNoResponders() && retriesNoResponders()) {
      refused(WireErrors.NO_RESPONDERS);
      checkExistence();
      return;
    }
    if (reply.error().isPresent()) {
      WireError error = reply.error().get();
      if (WireErrors.isRetryable(error)) {
        refused(error);
        return;
      }
      if (WireErrors.isIndeterminate(error) && canRetry()) {
        scheduleRetry();
        return;
      }
    }
    outcome.complete(reply);
  }

  /** Schedules a retry of an attempt that the server rejected without effect. */
  private void refused(WireError error) {
    undecided--;
    lastError = error;
    scheduleRetry();
    if (WireErrors.isOverload(error) && isTooLateToQueue()) {
      finish(unanswered("refused"));
    }
  }

  /** An ordinary write that entered a busy server's queue now could time out in it, undecided. */
  private boolean isTooLateToQueue() {
    long needed = Math.min((deadlineNanos - startedNanos) / 2, BUSY_WRITE_NANOS);
    return call.lane() == Call.Lane.NORMAL
        && call.writeBytes() >= 0
        && undecided == 0
        && deadlineNanos - dueNanos < needed;
  }

  /**
   * Returns whether "no responders" is temporary. The JetStream API responds even for missing
   * streams.
   */
  private boolean retriesNoResponders() {
    return call.existence() != null || subject.startsWith(StreamClient.API);
  }

  /** Checks only once per call; a later deletion is reported by the next call. */
  private void checkExistence() {
    Call.ExistenceCheck existence = call.existence();
    if (existence == null || existenceChecked) {
      return;
    }
    existenceChecked = true;
    existence
        .check()
        .whenComplete(
            (there, failure) -> {
              if (failure != null && Waiting.causeOf(failure) instanceof NotFoundException gone) {
                fail(gone);
              }
            });
  }

  /** Handles the end of a backoff or an attempt timeout. */
  private void due() {
    if (backingOff || canRetry() || left() <= 0) {
      attempt();
    } else {
      dueIn(left());
    }
  }

  private void scheduleRetry() {
    backingOff = true;
    long pauseMillis = backoff.apply(++retries);
    dueIn(Math.min(Math.max(1, left()), pauseMillis * 1_000_000));
  }

  private void dueIn(long nanos) {
    long due = clock.nanos() + nanos;
    dueNanos = due;
    deadlineTimer.fireBy(due);
  }

  private boolean canRetry() {
    return call.effect() != Call.Effect.ONCE || undecided == 0;
  }

  private long left() {
    return deadlineNanos - clock.nanos();
  }

  private void finish(HoldfastException failure) {
    outcome.completeExceptionally(failure);
  }

  private HoldfastException malformedReply(MalformedJsonException cause) {
    String detail = call.describe() + ": " + transport.url() + " sent a malformed reply";
    return call.effect() == Call.Effect.READ
        ? new UnavailableException(detail, cause)
        : new IndeterminateException(detail + "; read the current state before retrying", cause);
  }

  private HoldfastException unanswered(String reason) {
    String detail = call.describe() + " at " + transport.url() + ": " + reason;
    if (call.effect() != Call.Effect.READ && undecided > 0) {
      return new IndeterminateException(
          detail
              + " after "
              + attempts
              + " attempt(s); the write may have been applied, so read the current state "
              + "before retrying");
    }
    WireError error = lastError;
    if (error != null) {
      detail += "; last server error: " + error.description();
      return WireErrors.isOverload(error)
          ? new OverloadedException(detail)
          : new UnavailableException(detail);
    }
    return new UnavailableException(
        transport.connected() ? detail : detail + "; " + transport.disconnectReason());
  }
}
