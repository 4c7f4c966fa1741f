package io.holdfast.locks;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.FairLimiter;
import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One acquire call. Makes consecutive attempts until the lock is granted or the deadline passes. Confined to the session's mailbox.
 * @param <T> the result type
 */
final class Acquisition<T> implements AttemptEnding, PendingCall {
  /**
 * Converts the outcome to the caller's result.
 */
  interface Answer<T> {
    T granted(MutexHandle held);

    /**
 * Handles a lock that was not granted. A non-null {@code lastError} means that the store was unreachable, so the state of the lock is unknown.
 */
    T notGranted(@Nullable Throwable lastError);
  }

  /**
 * Describes the lock to acquire.
 */
  interface Wish {
    
    String name();

    /**
 * Describes the lock for error messages.
 */
    default String what() {
      return "lock '" + name() + "'";
    }

    /**
 * Explains why a waiter timed out although the store was reachable.
 */
    default String obstacle() {
      return "others hold it or wait before";
    }

    /** Distinguishes the ways to request one lock, such as reading and writing. */
    default String mode() {
      return "";
    }

    /**
 * Returns the minimum and maximum hold times.
 */
    default HoldTimes times() {
      return HoldTimes.ANY;
    }

    /**
 * Creates an attempt without starting it.
 */
    Pursuit attempt(Session session, AttemptEnding ending);
  }

  private final LockClient client;
  private final Session session;
  private final Wish wish;
  private final Answer<T> answer;
  private final Executor teller;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private final Backoff backoff;
  private final long began;

  private boolean over;
  private LockListener.Span wait = LockListener.Span.NONE;
  private @Nullable Pursuit attempt;
  private FairLimiter.@Nullable Permit window;

  /** Whether the store has shown that others hold the lock or wait ahead of this caller. */
  private boolean contended;

  /** Whether the timeout has expired and only the result of the first attempt is awaited. */
  private boolean overdue;

  private @Nullable Throwable lastError;
  private Scheduler.Cancellation deadline = () -> {};

  private Acquisition(LockClient client, Wish wish, Answer<T> answer, Executor teller) {
    this.client = client;
    this.session = client.session();
    this.wish = wish;
    this.answer = answer;
    this.teller = teller;
    this.backoff = session.backoff();
    this.began = session.clock.nanos();
  }

  /**
 * Starts an asynchronous call. The future completes outside the mailbox because dependent stages may block.
 */
  static <T> CompletableFuture<T> start(
      LockClient client, Wish wish, Answer<T> answer, Duration timeout) {
    var begun =
        new Acquisition<>(
            client,
            wish,
            answer,
            client.session().options.context().running(client.session()::beside));
    client.session().post(() -> begun.begin(timeout));
    return begun.result();
  }

  /**
 * Starts a blocking call. To save thread switches, it starts on the caller's thread and completes in the mailbox, so dependent stages must not block.
 */
  static <T> CompletableFuture<T> startAndWait(
      LockClient client, Wish wish, Answer<T> answer, Duration timeout) {
    var begun = new Acquisition<>(client, wish, answer, Runnable::run);
    client.session().run(() -> begun.begin(timeout));
    return begun.result();
  }

  private CompletableFuture<T> result() {
    var unused =
        result.whenComplete(
            (value, error) -> {
              if (result.isCancelled()) {
                session.post(() -> giveUp(LockListener.Ending.CANCELLED));
              }
            });
    return result;
  }

  private void begin(Duration timeout) {
    if (over) {
      return;
    }
    if (!client.register(this)) {
      closed();
      return;
    }
    var overload = client.overload(wish.what());
    if (overload != null) {
      failed(overload);
      return;
    }
    wait = session.events.waiting();
    deadline = session.after(timeout, this::deadlinePassed);
    next();
  }

  private void next() {
    window = session.windows.acquires().submit(wish.name(), this::startAttempt);
  }

  private void startAttempt(FairLimiter.Permit permit) {
    if (over) {
      return;
    }
    window = permit;
    if (overdue && session.contention.since(request(), began)) {
      contended = true;
      timedOut();
      return;
    }
    var started = wish.attempt(session, this);
    attempt = started;
    started.start();
  }

  private void leaveWindow() {
    if (window != null) {
      // Queued behind the current step, so that the next attempt does not start in its middle.
      session.run(window::release);
    }
  }

  @Override
  public void gone() {
    leaveWindow();
    session.after(
        backoff.next(),
        () -> {
          if (!over) {
            next();
          }
        });
  }

  @Override
  public void granted(Granted granted, FencingToken token, long revision) {
    end(LockListener.Ending.GRANTED);
    var held = HeldLock.begin(client, granted, wish.times(), token, revision);
    deliver(() -> answer.granted(held), held::releaseUnclaimed);
  }

  @Override
  public void busy() {
    end(LockListener.Ending.BUSY);
    deliver(() -> answer.notGranted(null), () -> {});
  }

  @Override
  public void hindered(Throwable error) {
    lastError = error;
    endIfOverdue();
  }

  @Override
  public void queued() {
    lastError = null;
    contended = true;
    session.contention.record(request(), session.clock.nanos());
    leaveWindow();
    endIfOverdue();
  }

  private void endIfOverdue() {
    if (overdue) {
      session.run(this::timedOut);
    }
  }

  @Override
  public void failed(Throwable error) {
    end(LockListener.Ending.FAILED);
    deliver(
        () -> {
          throw told(error);
        },
        () -> {});
  }

  private RuntimeException told(Throwable error) {
    if (error instanceof StoreClosedException) {
      return new StoreClosedException(
          wish.what() + " cannot be acquired: " + error.getMessage(), error);
    }
    return error instanceof RuntimeException known ? known : new IllegalStateException(error);
  }

  @Override
  public void closed() {
    if (!over) {
      giveUp(LockListener.Ending.CLOSED);
      deliver(
          () -> {
            throw new UnavailableException(
                wish.what() + " cannot be acquired: the lock client is closed");
          },
          () -> {});
    }
  }

  /** A short timeout must not report a free lock as taken, so the first attempt may finish. */
  private void deadlinePassed() {
    contended |= attempt == null && session.contention.since(request(), began);
    Duration left = Session.FIRST_ANSWER.minus(elapsed());
    if (over || contended || lastError != null || left.compareTo(Duration.ZERO) <= 0) {
      timedOut();
    } else {
      overdue = true;
      deadline = session.after(left, this::timedOut);
    }
  }

  /** Identifies the lock and the mode in which it is requested. */
  private String request() {
    return wish.what() + wish.mode();
  }

  private Duration elapsed() {
    return Duration.ofNanos(session.clock.nanos() - began);
  }

  private void timedOut() {
    if (!over) {
      var error = contended ? session.trouble(lastError) : session.unanswered(lastError, elapsed());
      giveUp(LockListener.Ending.TIMED_OUT);
      deliver(() -> answer.notGranted(error), () -> {});
    }
  }

  private void giveUp(LockListener.Ending ending) {
    if (!over) {
      end(ending);
      if (attempt != null) {
        attempt.giveUp();
      }
    }
  }

  private void end(LockListener.Ending ending) {
    over = true;
    wait.end();
    session.events.acquired(ending, elapsed());
    leaveWindow();
    deadline.cancel();
    client.unregister(this);
  }

  private void deliver(Supplier<T> given, Runnable otherwise) {
    teller.execute(
        () -> {
          boolean taken;
          try {
            taken = result.complete(given.get());
          } catch (RuntimeException e) {
            taken = result.completeExceptionally(e);
          }
          if (!taken) {
            otherwise.run();
          }
        });
  }
}
