package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import java.io.IOException;
import java.time.Duration;

/** Decides whether a client that has never connected repeats a failed round. Not thread-safe. */
final class FirstConnectionRetry {
  /** A connection that is closed sooner did not time out: a proxy may have no server behind it. */
  private static final Duration SLOW_LOGIN = Duration.ofMillis(250);

  private final long createdNanos;
  private final Duration connectTimeout;
  private boolean handshakeBroke;
  private boolean refused;
  private boolean repeated;

  // Of the latest round only.
  private long roundNanos;
  private boolean loginCutOff;

  FirstConnectionRetry(long now, Duration connectTimeout) {
    this.createdNanos = now;
    this.connectTimeout = connectTimeout;
  }

  void roundStarted(long now) {
    roundNanos = now;
    loginCutOff = false;
  }

  void failed(ServerConnection connection, Throwable failure) {
    handshakeBroke |= connection.progress() > 0 && failure instanceof IOException;
    refused |= failure instanceof UnauthorisedException;
    if (failure instanceof AttemptFailedException attempt) {
      loginCutOff |= attempt.kind() == AttemptFailedException.Kind.LOGIN_CUT_OFF;
      refused |= attempt.isRefusal();
    }
  }

  /**
   * Repeats once after a broken handshake, and after slow logins until the connect timeout. A JVM
   * that is starting on a busy machine can miss the server's timeouts.
   */
  boolean tryRepeat(long now) {
    boolean slowLogin = loginCutOff && !refused && now - roundNanos >= SLOW_LOGIN.toNanos();
    boolean repeats =
        (handshakeBroke && !repeated)
            || (slowLogin && now - createdNanos < connectTimeout.toNanos());
    repeated |= repeats;
    return repeats;
  }
}
