package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Makes the first connection of a client, or explains why not. Confined to the pool's mailbox. */
final class FirstConnection {
  /** A connection that is closed sooner did not time out: a proxy may have no server behind it. */
  private static final Duration SLOW_LOGIN = Duration.ofMillis(250);

  private final PoolContext<?> context;
  private final Dialer<?> dialer;
  private final AddressBook book;
  private final FirstFailures failures;
  private final CompletableFuture<Void> result = new CompletableFuture<>();
  private final long startedNanos;

  private boolean handshakeBroke;
  private boolean refused;
  private boolean repeated;

  // Of the latest round only.
  private long roundNanos;
  private boolean loginCutOff;

  /** {@code urls} must not contain credentials. */
  FirstConnection(PoolContext<?> context, Dialer<?> dialer, AddressBook book, String urls) {
    this.context = context;
    this.dialer = dialer;
    this.book = book;
    this.failures = new FirstFailures(urls);
    this.startedNanos = context.now();
    this.roundNanos = startedNanos;
  }

  CompletableFuture<Void> result() {
    return result;
  }

  /** Dials the next address, or fails the result once all have failed. */
  void advance() {
    if (result.isDone() || dialer.dialFirst()) {
      return;
    }
    if (mayRepeat()) {
      repeated = true;
      loginCutOff = false;
      roundNanos = context.now();
      dialer.links().forEach(Link::forgetFailures);
      advance();
    } else {
      book.reportUnresolved(failures);
      result.completeExceptionally(failures.toException());
    }
  }

  /**
   * Repeats once after a broken handshake, and after slow logins until the connect timeout. A JVM
   * that is starting on a busy machine can miss the server's timeouts.
   */
  private boolean mayRepeat() {
    boolean slowLogin = loginCutOff && !refused && context.hasPassed(SLOW_LOGIN, roundNanos);
    return (handshakeBroke && !repeated)
        || (slowLogin && !context.hasPassed(context.options().connectTimeout(), startedNanos));
  }

  void attemptFailed(ServerConnection connection, Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    failures.add(connection.endpoint().url().toString(), connection.endpoint().key(), cause);
    handshakeBroke |= connection.progress() > 0 && cause instanceof IOException;
    refused |= cause instanceof UnauthorisedException;
    if (cause instanceof AttemptFailedException attempt) {
      loginCutOff |= attempt.kind() == AttemptFailedException.Kind.LOGIN_CUT_OFF;
      refused |= attempt.isRefusal();
    }
  }
}
