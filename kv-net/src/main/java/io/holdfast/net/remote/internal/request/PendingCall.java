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
import io.holdfast.net.extension.ExtensionSubject;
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
 * All attempts are equivalent, so a reply to any of them can complete the call. A write that has a
 * {@link WriteOrder} runs entirely in that order's mailbox, and is sent when the order says so.
 */
final class PendingCall implements Overdue.Renewal {
  /** How long a write can take that an overloaded server has accepted. */
  private static final long BUSY_WRITE_NANOS = Duration.ofSeconds(3).toNanos();

  /** Lets the replies to one batch arrive before a late write of that batch is sent again. */
  private static final long SAME_BATCH_NANOS = Duration.ofMillis(50).toNanos();

  private enum Phase {
    /** The last attempt may still be answered. */
    SENT,
    /** The last attempt is overdue, but so is an earlier write, whose reply may come with it. */
    LATE,
    /** The next attempt waits for its time. */
    BACKING_OFF,
    /** The next attempt waits for the earlier writes to finish. */
    HELD;

    boolean needsAttempt() {
      return this == BACKING_OFF || this == HELD;
    }
  }

  private final Call call;
  private final Transport transport;
  private final Clock clock;
  private final DeadlineTimer deadlineTimer;
  private final long startedNanos;
  private final long deadlineNanos;
  private final long attemptNanos;
  private final IntervalFunction backoff;
  private final Executor mailbox;
  private final @Nullable WriteOrder order;
  private final CompletableFuture<Reply> outcome = new CompletableFuture<>();

  private int attempts;

  /** The number of attempts that may have taken effect. */
  private int undecided;

  /** The attempt in the current chain. The failure of another one causes no retry. */
  private int chained;

  private Phase phase = Phase.SENT;

  /** Whether the last attempt was refused because the server's disk is full. */
  private boolean noSpace;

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
   * @param executor runs the mailbox and therefore the future's callbacks, unless there is an order
   * @param order the order of a write whose message is a {@link Call.Link}, or null
   */
  PendingCall(
      Call call,
      Transport transport,
      Clock clock,
      DeadlineTimer deadlineTimer,
      long deadlineNanos,
      Duration attemptTimeout,
      IntervalFunction backoff,
      Executor executor,
      @Nullable WriteOrder order) {
    this.call = call;
    this.transport = transport;
    this.clock = clock;
    this.deadlineTimer = deadlineTimer;
    this.startedNanos = clock.nanos();
    this.deadlineNanos = deadlineNanos;
    this.attemptNanos = attemptTimeout.toNanos();
    this.backoff = backoff;
    this.mailbox = order == null ? new Mailbox(executor) : order;
    this.order = order;
    this.dueNanos = deadlineNanos;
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

  Call call() {
    return call;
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
    return call.message().message(millisLeft());
  }

  private long millisLeft() {
    return Math.max(1, left() / 1_000_000);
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
    WriteOrder queue = order;
    if (queue == null) {
      attempt();
    } else {
      queue.execute(() -> queue.add(this));
      // Queued, because a write can also finish while the order is sending.
      var unused =
          outcome.whenComplete((reply, failure) -> queue.execute(() -> queue.remove(this)));
    }
  }

  /**
   * Retries immediately if that is safe, because the request may have been lost with the old
   * connection.
   */
  void retryAfterReconnect() {
    mailbox.execute(
        () -> {
          if (order == null && !outcome.isDone() && (phase.needsAttempt() || canRetry())) {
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
    if (giveUp()) {
      return;
    }
    if (order != null && !order.isOldest(this)) {
      phase = phase.needsAttempt() ? Phase.HELD : Phase.LATE;
      dueIn(left());
    } else if (order != null && phase.needsAttempt()) {
      order.restart();
    } else if (transport.connected()) {
      send(nextMessage());
    } else {
      scheduleRetry();
    }
  }

  /** Fails the call if it must not be sent again. Returns whether it has finished. */
  private boolean giveUp() {
    if (outcome.isDone()) {
      return true;
    }
    if (left() <= 0) {
      var timeout = Duration.ofMillis(Math.round(total() / 1e6));
      finish(unanswered("no answer within " + DurationText.display(timeout)));
    } else if (superseded && attempts > 0 && isRefusedForOverload()) {
      finish(unanswered("refused, and not sent again after a later write to its key"));
    } else if (order != null && isTooLateToQueue(clock.nanos())) {
      finish(unanswered("refused"));
    } else if (order != null && order.hasSeveral() && lacksSpace() && left() <= total() / 2) {
      // A later write may be the delete that frees space, and needs the rest of its own timeout.
      finish(unanswered("refused, and not sent again because later writes are waiting"));
    }
    return outcome.isDone();
  }

  /** Sends this write as the successor of a request. Returns the number that now ends the chain. */
  long sendAfter(long previous) {
    if (giveUp()) {
      return previous;
    }
    if (!transport.connected()) {
      scheduleRetry();
      return previous;
    }
    var link = (Call.Link) call.message();
    chained = attempts + 1;
    send(link.message(millisLeft(), previous));
    return link.number();
  }

  /** Waits for the next chain, because an earlier write failed with {@code cause}, if not null. */
  void hold(@Nullable WireError cause) {
    lastError = cause == null ? lastError : cause;
    phase = Phase.HELD;
    dueIn(left());
  }

  /** Called when all earlier writes have finished. */
  void becameOldest() {
    if (phase == Phase.HELD) {
      attempt();
    } else if (phase == Phase.LATE) {
      dueIn(Math.min(left(), SAME_BATCH_NANOS));
    }
  }

  private void send(Transport.Outgoing message) {
    phase = Phase.SENT;
    noSpace = false;
    subject = message.subject();
    long sent = clock.nanos();
    sentNanos = sent;
    int attempt = ++attempts;
    undecided++;
    boolean answered = call.effect() == Call.Effect.ALWAYS_ANSWERED || isExtensionRead();
    dueIn(answered ? left() : Math.min(left(), attemptNanos));
    transport
        .request(message)
        .whenComplete(
            (answer, failure) -> {
              long took = clock.nanos() - sent;
              mailbox.execute(() -> onAttemptComplete(attempt, took, answer, failure));
            });
  }

  /** A Holdfast server answers every copy in full, so copies would only delay later replies. */
  private boolean isExtensionRead() {
    return call.effect() == Call.Effect.READ
        && subject.startsWith(ExtensionSubject.PREFIX)
        && isHoldfast();
  }

  private boolean isHoldfast() {
    return transport.serverKind() == Transport.ServerKind.HOLDFAST;
  }

  private void onAttemptComplete(
      int attempt,
      long tookNanos,
      Transport.@Nullable Incoming answer,
      @Nullable Throwable failure) {
    if (outcome.isDone()) {
      return;
    }
    if (answer != null) {
      onReply(attempt, tookNanos, answer);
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
      retry(attempt);
    }
  }

  private void onReply(int attempt, long tookNanos, Transport.Incoming answer) {
    Reply reply;
    try {
      reply = Reply.of(answer, undecided);
    } catch (MalformedJsonException e) {
      finish(malformedReply(e));
      return;
    }
    if (reply.isNoResponders() && retriesNoResponders()) {
      refused(attempt, WireErrors.NO_RESPONDERS);
      checkExistence();
      return;
    }
    if (reply.error().isPresent()) {
      WireError error = reply.error().get();
      if (WireErrors.isRetryable(error)) {
        refused(attempt, error);
        return;
      }
      if (WireErrors.isIndeterminate(error) && canRetry()) {
        retry(attempt);
        return;
      }
    } else if (isHoldfast()) {
      transport.answered(tookNanos);
    }
    outcome.complete(reply);
  }

  /** Schedules a retry of an attempt that the server rejected without effect. */
  private void refused(int attempt, WireError error) {
    undecided--;
    lastError = error;
    noSpace = WireErrors.isDiskFull(error);
    retry(attempt);
    if (isTooLateToQueue(dueNanos)) {
      finish(unanswered("refused"));
    }
  }

  private void retry(int failedAttempt) {
    if (failedAttempt < attempts && isExtensionRead()) {
      // The read has already been repeated on the new connection.
      return;
    }
    if (order == null || failedAttempt == chained) {
      scheduleRetry();
    }
  }

  /** Returns whether a full disk has refused this write, which has had no effect. */
  boolean lacksSpace() {
    return noSpace && undecided == 0;
  }

  private boolean isRefusedForOverload() {
    return undecided == 0 && lastError != null && WireErrors.isOverload(lastError);
  }

  /** An ordinary write that entered a busy server's queue then could time out in it, undecided. */
  private boolean isTooLateToQueue(long thenNanos) {
    long needed = Math.min(total() / 2, BUSY_WRITE_NANOS);
    return isRefusedForOverload()
        && call.lane() != Call.Lane.RESERVED
        && call.writeBytes() >= 0
        && deadlineNanos - thenNanos < needed;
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
    if (phase == Phase.SENT && call.writeBytes() >= 0 && left() > 0 && transport.isSlow()) {
      // The server answers every write, and would replicate a copy too.
      dueIn(Math.min(left(), attemptNanos));
    } else if (phase.needsAttempt() || canRetry() || left() <= 0) {
      attempt();
    } else {
      dueIn(left());
    }
  }

  private void scheduleRetry() {
    if (order != null) {
      order.interrupt(lastError);
    }
    phase = Phase.BACKING_OFF;
    long pause = backoff.apply(++retries) * 1_000_000;
    if (order != null && order.waitsForSpace()) {
      // A long pause would use up the time that giveUp() leaves to a delete.
      pause = Math.min(pause, total() / 10);
    }
    dueIn(Math.min(Math.max(1, left()), pause));
  }

  private void dueIn(long nanos) {
    long due = clock.nanos() + nanos;
    dueNanos = due;
    deadlineTimer.fireBy(due);
  }

  private boolean canRetry() {
    return call.effect() != Call.Effect.ONCE || undecided == 0;
  }

  private long total() {
    return deadlineNanos - startedNanos;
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
    WireError error = lastError;
    if (call.effect() != Call.Effect.READ && undecided > 0) {
      // The server's text is not quoted, because it says that nothing was written.
      boolean diskFull = error != null && WireErrors.reportsLackOfSpace(error);
      return new IndeterminateException(
          detail
              + " after "
              + attempts
              + " attempt(s); the write may have been applied, so read the current state "
              + "before retrying"
              + (diskFull ? "; a server also reported that the disk has no space" : ""));
    }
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
