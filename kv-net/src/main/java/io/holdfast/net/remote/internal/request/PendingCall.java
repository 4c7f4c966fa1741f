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
 * Runs one call to completion, including retries and its timeout. An <em>attempt</em> is one
 * sending of the request. All attempts are equivalent, so a reply to any of them can complete the
 * call, except in {@link #sendOver}.
 *
 * <p>An <em>unordered</em> call, whose {@link #order} is null, retries on its own. The caller's
 * thread makes the first attempt and touches no state after sending it. From then on, state is
 * confined to the call's own mailbox, except for the future and the volatile fields.
 *
 * <p>An <em>ordered</em> write must not overtake the client's earlier writes. It runs entirely in
 * the mailbox of its {@link WriteOrder}, which sends the writes as a <em>chain</em>: each names its
 * predecessor, and the server refuses the rest once one has failed. Only the oldest unfinished
 * write retries. After a failure or a reconnect, all unfinished writes are sent again as a new
 * chain.
 *
 * <p>Both kinds run the same loop: {@link #advance} sends, {@link #onAttemptComplete} completes the
 * call or schedules a retry, and {@link #onWake} advances again when the backoff or the attempt has
 * timed out.
 */
final class PendingCall implements Overdue.Renewal {
  /** How long a write can take that an overloaded server has accepted. */
  private static final long BUSY_WRITE_NANOS = Duration.ofSeconds(3).toNanos();

  /** Lets the replies to one batch arrive before a late write of that batch is sent again. */
  private static final long SAME_BATCH_NANOS = Duration.ofMillis(50).toNanos();

  private enum Phase {
    /** The last attempt may still be answered. Also the phase just before the first attempt. */
    SENT,
    /**
     * Ordered only: the reply is overdue, but may come with that of an unfinished earlier write.
     */
    OVERDUE_BEHIND_EARLIER,
    /** The next attempt waits for its time. */
    BACKING_OFF,
    /**
     * Ordered only: the next attempt waits for a new chain, or for the earlier writes to finish.
     */
    AWAITING_TURN;

    /** Returns whether the call is waiting to be sent, rather than for a reply. */
    boolean needsAttempt() {
      return this == BACKING_OFF || this == AWAITING_TURN;
    }
  }

  private final Call call;
  private final Transport transport;
  private final Clock clock;
  private final DeadlineTimer deadlineTimer;
  private final long startedNanos;
  private final long deadlineNanos;

  /** How long an attempt waits for its reply before the next may be sent. */
  private final long attemptTimeoutNanos;

  private final IntervalFunction backoff;
  private final Executor mailbox;
  private final @Nullable WriteOrder order;
  private final CompletableFuture<Reply> outcome = new CompletableFuture<>();

  private int attempts;

  /** The number of attempts that may have taken effect. */
  private int possiblyApplied;

  /** Ordered only: the attempt in the current chain. The failure of another one causes no retry. */
  private int chainedAttempt;

  private Phase phase = Phase.SENT;

  /** Whether the last attempt was refused because the server's disk is full. */
  private boolean noSpace;

  private boolean existenceChecked;
  private @Nullable WireError lastError;
  private int retries;
  private long sentNanos;
  private volatile String subject = "";

  /** When the backoff, the attempt or the call times out next; see {@link #wake}. */
  private volatile long dueNanos;

  /** Whether a later write to the same key has been made. */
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
    this.attemptTimeoutNanos = attemptTimeout.toNanos();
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

  private boolean isWrite() {
    return call.writeBytes() >= 0;
  }

  boolean isRenewal() {
    return call.lease() != null;
  }

  @Override
  public boolean isDone() {
    return outcome.isDone();
  }

  /** Returns whether the last attempt was published to this subject. */
  boolean uses(String publishSubject) {
    return subject.equals(publishSubject);
  }

  /** Returns the next wake-up time on the monotonic clock. */
  long dueNanos() {
    return dueNanos;
  }

  /** Sends the first attempt on the calling thread to save a thread switch. Call once, first. */
  void start() {
    WriteOrder writes = order;
    if (writes == null) {
      advance();
    } else {
      writes.execute(() -> writes.add(this));
      // Through the mailbox, because a write can also finish while the order is sending.
      var unused =
          outcome.whenComplete((reply, failure) -> writes.execute(() -> writes.remove(this)));
    }
  }

  /** Retries or times out the call if its wake-up time has passed. */
  void wake() {
    mailbox.execute(
        () -> {
          if (!outcome.isDone() && clock.nanos() - dueNanos >= 0) {
            onWake();
          }
        });
  }

  /**
   * Retries immediately if that is safe, because the request may have been lost with the old
   * connection.
   */
  void retryAfterReconnect() {
    mailbox.execute(
        () -> {
          if (order == null && !outcome.isDone() && (phase.needsAttempt() || canRetry())) {
            advance();
          }
        });
  }

  /** Records that a later write to the same key has been made. Thread-safe. */
  void supersede() {
    superseded = true;
  }

  /** Fails the call unless it has completed. */
  void fail(HoldfastException failure) {
    mailbox.execute(() -> failNow(failure));
  }

  /** Aborts the call. It fails as indeterminate if a write may have been applied. */
  void abort(String reason) {
    mailbox.execute(() -> failNow(giveUpError(reason)));
  }

  /**
   * Tests another connection with a copy of this renewal. Unlike that of any other attempt, the
   * reply only tells the failover whether to move. The copy still counts, because it may take
   * effect.
   */
  @Override
  public CompletionStage<Boolean> sendOver(
      Function<Transport.Outgoing, CompletionStage<Transport.Incoming>> connection) {
    return CompletableFuture.completedFuture(connection)
        .thenComposeAsync(
            other -> {
              if (outcome.isDone() || nanosLeft() <= 0) {
                return CompletableFuture.completedFuture(false);
              }
              attempts++;
              possiblyApplied++;
              return other.apply(nextMessage()).thenApply(PendingCall::isFinalReply);
            },
            mailbox);
  }

  /** Returns whether a reply settles the request, so that it needs no retry. */
  private static boolean isFinalReply(Transport.Incoming answer) {
    Reply reply = Reply.of(answer, 1);
    return !reply.isNoResponders()
        && reply
            .error()
            .filter(error -> WireErrors.isRetryable(error) || WireErrors.isIndeterminate(error))
            .isEmpty();
  }

  /** Sends the next attempt if that is possible now, and otherwise waits or fails the call. */
  private void advance() {
    failUnlessSendable();
    if (outcome.isDone()) {
      return;
    }
    if (order == null) {
      sendIfConnected();
    } else {
      advanceInOrder(order);
    }
  }

  private void advanceInOrder(WriteOrder writes) {
    if (!writes.isOldest(this)) {
      // Only the oldest write retries; becameOldest or the next chain resumes this one.
      phase = phase.needsAttempt() ? Phase.AWAITING_TURN : Phase.OVERDUE_BEHIND_EARLIER;
      wakeIn(nanosLeft());
    } else if (phase.needsAttempt()) {
      // This sends the write through sendAfter, and all later ones behind it.
      writes.startChain();
    } else {
      // Only the reply is overdue. The chain stands, and this copy is sent outside it.
      sendIfConnected();
    }
  }

  private void sendIfConnected() {
    if (transport.connected()) {
      send(nextMessage());
    } else {
      scheduleRetry();
    }
  }

  /** Fails the call if its time is up, or if another attempt would do harm. */
  private void failUnlessSendable() {
    if (outcome.isDone()) {
      return;
    }
    if (nanosLeft() <= 0) {
      var timeout = Duration.ofMillis(Math.round(timeoutNanos() / 1e6));
      failNow(giveUpError("no answer within " + DurationText.display(timeout)));
    } else if (superseded && attempts > 0 && isRefusedForOverload()) {
      failNow(giveUpError("refused, and not sent again after a later write to its key"));
    } else if (order != null && isTooLateForBusyServer(clock.nanos())) {
      failNow(giveUpError("refused"));
    } else if (order != null
        && order.hasSeveral()
        && lacksSpace()
        && nanosLeft() <= timeoutNanos() / 2) {
      // A later write may be the delete that frees space, and needs the rest of its own timeout.
      failNow(giveUpError("refused, and not sent again because later writes are waiting"));
    }
  }

  private void send(Transport.Outgoing message) {
    phase = Phase.SENT;
    noSpace = false;
    subject = message.subject();
    long sent = clock.nanos();
    sentNanos = sent;
    int attempt = ++attempts;
    possiblyApplied++;
    boolean alwaysAnswered = call.effect() == Call.Effect.ALWAYS_ANSWERED || isExtensionRead();
    wakeIn(alwaysAnswered ? nanosLeft() : Math.min(nanosLeft(), attemptTimeoutNanos));
    transport
        .request(message)
        .whenComplete(
            (answer, failure) -> {
              long took = clock.nanos() - sent;
              mailbox.execute(() -> onAttemptComplete(attempt, took, answer, failure));
            });
  }

  private Transport.Outgoing nextMessage() {
    return call.message().message(millisLeft());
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
      failNow(refused);
      return;
    }
    if (failure instanceof Transport.NotSentException) {
      possiblyApplied--;
    }
    if (canRetry()) {
      retry(attempt);
    }
  }

  private void onReply(int attempt, long tookNanos, Transport.Incoming answer) {
    Reply reply;
    try {
      reply = Reply.of(answer, possiblyApplied);
    } catch (MalformedJsonException e) {
      failNow(malformedReply(e));
      return;
    }
    if (reply.isNoResponders() && retriesNoResponders()) {
      onRefused(attempt, WireErrors.NO_RESPONDERS);
      checkExistence();
      return;
    }
    if (reply.error().isPresent()) {
      WireError error = reply.error().get();
      if (WireErrors.isRetryable(error)) {
        onRefused(attempt, error);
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
  private void onRefused(int attempt, WireError error) {
    possiblyApplied--;
    lastError = error;
    noSpace = WireErrors.isDiskFull(error);
    retry(attempt);
    if (isTooLateForBusyServer(dueNanos)) {
      failNow(giveUpError("refused"));
    }
  }

  private void retry(int failedAttempt) {
    if (failedAttempt < attempts && isExtensionRead()) {
      // The read has already been repeated on the new connection.
      return;
    }
    if (order == null || failedAttempt == chainedAttempt) {
      scheduleRetry();
    }
  }

  private boolean isRefusedForOverload() {
    return possiblyApplied == 0 && lastError != null && WireErrors.isOverload(lastError);
  }

  /**
   * Returns whether an ordinary write that an overloaded server has refused has too little time
   * left at {@code thenNanos}. If the server accepted it then, it could time out with an unknown
   * outcome.
   */
  private boolean isTooLateForBusyServer(long thenNanos) {
    long needed = Math.min(timeoutNanos() / 2, BUSY_WRITE_NANOS);
    return isRefusedForOverload()
        && call.lane() != Call.Lane.RESERVED
        && isWrite()
        && deadlineNanos - thenNanos < needed;
  }

  /**
   * Sends this ordered write as the successor of request number {@code previous}, or first in its
   * chain if that is 0. Returns the number that now ends the chain.
   */
  long sendAfter(long previous) {
    failUnlessSendable();
    if (outcome.isDone()) {
      return previous;
    }
    if (!transport.connected()) {
      scheduleRetry();
      return previous;
    }
    var link = (Call.Link) call.message();
    chainedAttempt = attempts + 1;
    send(link.message(millisLeft(), previous));
    return link.number();
  }

  /** Waits for the next chain, because an earlier write failed with {@code cause}, if not null. */
  void awaitNextChain(@Nullable WireError cause) {
    lastError = cause == null ? lastError : cause;
    phase = Phase.AWAITING_TURN;
    wakeIn(nanosLeft());
  }

  /** Called when all earlier writes have finished. */
  void becameOldest() {
    if (phase == Phase.AWAITING_TURN) {
      advance();
    } else if (phase == Phase.OVERDUE_BEHIND_EARLIER) {
      wakeIn(Math.min(nanosLeft(), SAME_BATCH_NANOS));
    }
  }

  /** Returns whether a full disk has refused this write, which has had no effect. */
  boolean lacksSpace() {
    return noSpace && possiblyApplied == 0;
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
  private void onWake() {
    if (phase == Phase.SENT && isWrite() && nanosLeft() > 0 && transport.isSlow()) {
      // Do not resend: the slow server will answer, and would replicate the copy too.
      wakeIn(Math.min(nanosLeft(), attemptTimeoutNanos));
    } else if (phase.needsAttempt() || canRetry() || nanosLeft() <= 0) {
      advance();
    } else {
      wakeIn(nanosLeft());
    }
  }

  private void scheduleRetry() {
    if (order != null) {
      order.breakChain(lastError);
    }
    phase = Phase.BACKING_OFF;
    long pause = backoff.apply(++retries) * 1_000_000;
    if (order != null && order.waitsForSpace()) {
      // A long pause would use up the time that failUnlessSendable leaves to a delete.
      pause = Math.min(pause, timeoutNanos() / 10);
    }
    wakeIn(Math.min(Math.max(1, nanosLeft()), pause));
  }

  private void wakeIn(long nanos) {
    long due = clock.nanos() + nanos;
    dueNanos = due;
    deadlineTimer.fireBy(due);
  }

  /** Returns whether another attempt cannot apply the request twice. */
  private boolean canRetry() {
    return call.effect() != Call.Effect.ONCE || possiblyApplied == 0;
  }

  private long timeoutNanos() {
    return deadlineNanos - startedNanos;
  }

  private long nanosLeft() {
    return deadlineNanos - clock.nanos();
  }

  private long millisLeft() {
    return Math.max(1, nanosLeft() / 1_000_000);
  }

  private void failNow(HoldfastException failure) {
    outcome.completeExceptionally(failure);
  }

  private HoldfastException malformedReply(MalformedJsonException cause) {
    String detail = call.describe() + ": " + transport.url() + " sent a malformed reply";
    return call.effect() == Call.Effect.READ
        ? new UnavailableException(detail, cause)
        : new IndeterminateException(detail + "; read the current state before retrying", cause);
  }

  /**
   * Returns the error of a call without a final reply. Its type tells if a write may have been
   * applied.
   */
  private HoldfastException giveUpError(String reason) {
    String detail = call.describe() + " at " + transport.url() + ": " + reason;
    WireError error = lastError;
    if (call.effect() != Call.Effect.READ && possiblyApplied > 0) {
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
