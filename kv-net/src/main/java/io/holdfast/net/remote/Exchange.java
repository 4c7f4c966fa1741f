package io.holdfast.net.remote;

import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.kv.time.DurationText;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.net.extension.WireError;
import io.holdfast.net.json.MalformedJsonException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs one call to completion, including retries and its timeout. <p>The caller's thread makes the first attempt and touches no state after sending it. From then on, state is confined to the mailbox, except for the future, the subject and the wake-up time. All attempts are equivalent, so a reply to any of them can complete the call.
 */
final class Exchange {
  private final Call call;
  private final Link link;
  private final Clock clock;
  private final Alarm alarm;
  private final long startedNanos;
  private final long deadlineNanos;
  private final long attemptNanos;
  private final IntervalFunction backoff;
  private final Mailbox mailbox;
  private final CompletableFuture<Reply> outcome = new CompletableFuture<>();

  private int attempts;

  /**
 * The number of attempts that may have taken effect.
 */
  private int undecided;

  private boolean resting;
  private boolean askedForExistence;
  private @Nullable WireError lastError;
  private int retries;
  private volatile String subject = "";
  private volatile long dueNanos;

  /**
 * Prepares a call without sending it.
 * @param deadlineNanos the call's deadline on {@code clock}
 * @param told runs the mailbox and therefore the future's callbacks
 */
  Exchange(
      Call call,
      Link link,
      Clock clock,
      Alarm alarm,
      long deadlineNanos,
      Duration attemptTimeout,
      IntervalFunction backoff,
      Executor told) {
    this.call = call;
    this.link = link;
    this.clock = clock;
    this.alarm = alarm;
    this.startedNanos = clock.nanos();
    this.deadlineNanos = deadlineNanos;
    this.attemptNanos = attemptTimeout.toNanos();
    this.backoff = backoff;
    this.mailbox = new Mailbox(told);
  }

  /**
 * Returns the result, which is completed in the mailbox.
 */
  CompletableFuture<Reply> outcome() {
    return outcome;
  }

  /**
 * Returns the number of attempts sent. Call only from the mailbox or a callback of the result.
 */
  int attempts() {
    return attempts;
  }

  String what() {
    return call.what();
  }

  boolean uses(String publishSubject) {
    return subject.equals(publishSubject);
  }

  /**
 * Returns the next wake-up time on the monotonic clock.
 */
  long dueNanos() {
    return dueNanos;
  }

  /**
 * Retries or times out the call if its wake-up time has passed.
 */
  void wake() {
    mailbox.execute(
        () -> {
          if (!outcome.isDone() && clock.nanos() - dueNanos >= 0) {
            due();
          }
        });
  }

  /**
 * Sends the first attempt on the calling thread to save a thread switch. Call once, first.
 */
  void start() {
    attempt();
  }

  /**
 * Retries immediately if that is safe, because the request may have been lost with the old connection.
 */
  void repeatAfterReconnect() {
    mailbox.execute(
        () -> {
          if (!outcome.isDone() && (resting || mayRepeat())) {
            attempt();
          }
        });
  }

  /**
 * Fails the call unless it has completed.
 */
  void fail(HoldfastException failure) {
    mailbox.execute(() -> finish(failure));
  }

  /**
 * Aborts the call. It fails as indeterminate if a write may have been applied.
 */
  void end(String why) {
    mailbox.execute(() -> finish(unanswered(why)));
  }

  private void attempt() {
    long left = left();
    if (left <= 0) {
      var timeout = Duration.ofMillis(Math.round((deadlineNanos - startedNanos) / 1e6)); finish(unanswered("no answer within " + DurationText.display(timeout)));
      return;
    }
    if (!link.connected()) {
      rest();
      return;
    }
    resting = false;
    var message = call.message().message(Math.max(1, left / 1_000_000));
    subject = message.subject();
    attempts++;
    undecided++;
    dueIn(Math.min(left, attemptNanos));
    link.request(message)
        .whenComplete((answer, failure) -> mailbox.execute(() -> heard(answer, failure)));
  }

  private void heard(Link.@Nullable Incoming answer, @Nullable Throwable failure) {
    if (outcome.isDone()) {
      return;
    }
    if (answer != null) {
      answered(answer);
      return;
    }
    if (failure instanceof HoldfastException refused) {
      finish(refused);
      return;
    }
    if (failure instanceof Link.NotSentException) {
      undecided--;
    }
    if (mayRepeat()) {
      rest();
    }
  }

  private void answered(Link.Incoming answer) {
    Reply reply;
    try {
      reply = Reply.of(answer, undecided);
    } catch (MalformedJsonException e) {
      finish(strange(e));
      return;
    }
    if (reply.unserved() && isServedAgain()) {
      refused(WireErrors.UNSERVED);
      askForExistence();
      return;
    }
    if (reply.error().isPresent()) {
      WireError error = reply.error().get();
      if (WireErrors.isPassing(error)) {
        refused(error);
        return;
      }
      if (WireErrors.isUnknown(error) && mayRepeat()) {
        rest();
        return;
      }
    }
    outcome.complete(reply);
  }

  /**
 * Schedules a retry of an attempt that the server rejected without effect.
 */
  private void refused(WireError error) {
    undecided--;
    lastError = error;
    rest();
  }

  /**
 * Returns whether "no responders" is temporary. The JetStream API responds even for missing streams.
 */
  private boolean isServedAgain() {
    return call.existence() != null || subject.startsWith(Streams.API);
  }

  /**
 * Checks only once per call; a later deletion is reported by the next call.
 */
  private void askForExistence() {
    Call.Existence existence = call.existence();
    if (existence == null || askedForExistence) {
      return;
    }
    askedForExistence = true;
    existence
        .ask()
        .whenComplete(
            (there, failure) -> {
              if (failure != null && Waiting.causeOf(failure) instanceof NotFoundException gone) {
                fail(gone);
              }
            });
  }

  /**
 * Handles the end of a backoff or an attempt timeout.
 */
  private void due() {
    if (!resting) {
      link.checkServer();
    }
    if (resting || mayRepeat() || left() <= 0) {
      attempt();
    } else {
      dueIn(left());
    }
  }

  private void rest() { resting = true; long pauseMillis = backoff.apply(++retries);
    dueIn(Math.min(Math.max(1, left()), pauseMillis * 1_000_000));
  }

  private void dueIn(long nanos) {
    long due = clock.nanos() + nanos;
    dueNanos = due;
    alarm.by(due);
  }

  private boolean mayRepeat() {
    return call.effect() != Call.Effect.ONCE || undecided == 0;
  }

  private long left() {
    return deadlineNanos - clock.nanos();
  }

  private void finish(HoldfastException failure) {
    outcome.completeExceptionally(failure);
  }

  private HoldfastException strange(MalformedJsonException cause) {
    String told =
        call.what() + ": " + link.url() + " sent a malformed reply";
    return call.effect() == Call.Effect.READ
        ? new UnavailableException(told, cause)
        : new IndeterminateException(told + "; read the current state before retrying", cause);
  }

  private HoldfastException unanswered(String why) {
    String told = call.what() + " at " + link.url() + ": " + why;
    if (call.effect() != Call.Effect.READ && undecided > 0) {
      return new IndeterminateException(
          told
              + " after "
              + attempts
              + " attempt(s); the write may have been applied, so read the current state before retrying");
    }
    WireError error = lastError;
    if (error != null) {
      told += "; last server error: " + error.description();
      return WireErrors.isOverload(error)
          ? new OverloadedException(told)
          : new UnavailableException(told);
    }
    return new UnavailableException(link.connected() ? told : told + "; " + link.absence());
  }
}
