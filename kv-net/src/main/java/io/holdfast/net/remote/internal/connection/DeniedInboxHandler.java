package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Backoff;
import io.nats.client.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects when the server denies the subscription for replies. The server keeps such a
 * connection open and jnats subscribes only once, so every request would time out even after the
 * permissions are fixed.
 *
 * <p>Thread-safe. Only the thread that set {@code waiting} uses the backoff.
 */
final class DeniedInboxHandler implements Transport.Listener {
  private static final Logger log = LoggerFactory.getLogger(DeniedInboxHandler.class);

  /** The wildcard distinguishes the reply inbox from a watch's inbox. */
  private static final Pattern REFUSAL =
      Pattern.compile("Permissions Violation for Subscription to \"_INBOX\\.[^\"]*\\.\\*\"");

  private static final Duration MIN_PAUSE = Duration.ofSeconds(2);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private final Connection connection;
  private final ExecutorService threads;
  private final AtomicBoolean waiting = new AtomicBoolean();
  private Backoff backoff = backoff();
  private long triedNanos = System.nanoTime();

  /** Creates the listener, which occupies one of {@code threads} while reconnecting. */
  DeniedInboxHandler(Connection connection, ExecutorService threads) {
    this.connection = connection;
    this.threads = threads;
  }

  private static Backoff backoff() {
    return new Backoff(MIN_PAUSE, MAX_PAUSE, ThreadLocalRandom.current());
  }

  @Override
  public void reconnected() {}

  @Override
  public void serverError(String text) {
    if (REFUSAL.matcher(text).find() && waiting.compareAndSet(false, true)) {
      try {
        threads.execute(this::reconnect);
      } catch (RejectedExecutionException none) {
        waiting.set(false);
        log.debug("Cannot reconnect: the client is closed or no thread is available", none);
      }
    }
  }

  private void reconnect() {
    try {
      if (System.nanoTime() - triedNanos > MAX_PAUSE.toNanos()) {
        backoff = backoff();
      }
      Thread.sleep(backoff.next().toMillis());
      triedNanos = System.nanoTime();
      // Clear the flag first, because the new connection may be denied too.
      waiting.set(false);
      ForcedReconnect.run(connection);
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      log.debug("Failed to reconnect after the reply subscription was denied", e);
    }
  }
}
