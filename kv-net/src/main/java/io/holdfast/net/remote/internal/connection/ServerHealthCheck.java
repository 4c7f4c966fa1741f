package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.time.Backoff;
import io.holdfast.kv.time.DurationText;
import io.nats.client.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails over when the server hangs or is partitioned from its cluster, sooner than jnats pings
 * would. After a missed reply it pings the server and asks whether it accepts writes. The client
 * stays if the server is merely slow or is the only one.
 *
 * <p>Thread-safe. At most one check runs at a time.
 */
final class ServerHealthCheck {
  private static final Logger log = LoggerFactory.getLogger(ServerHealthCheck.class);

  /** Long enough to tolerate a garbage collection pause on the server. */
  private static final Duration TIMEOUT = Duration.ofMillis(1500);

  private static final Duration MIN_FAILOVER_INTERVAL = Duration.ofSeconds(2);
  private static final Duration MAX_FAILOVER_INTERVAL = Duration.ofSeconds(30);

  private final Connection connection;
  private final ExecutorService threads;
  private final AtomicBoolean running = new AtomicBoolean();

  /** Limits the failover rate when no node has a leader. Used only by the running check. */
  private Backoff failoverBackoff = failoverBackoff();

  private long nextFailoverNanos = System.nanoTime();

  /** Creates the check, which occupies one of {@code threads} while it runs. */
  ServerHealthCheck(Connection connection, ExecutorService threads) {
    this.connection = connection;
    this.threads = threads;
  }

  /** Starts a check, unless one is running or there is no other server. */
  void begin() {
    if (connection.getServers().size() > 1 && running.compareAndSet(false, true)) {
      try {
        threads.execute(this::run);
      } catch (RejectedExecutionException none) {
        running.set(false);
        log.debug(
            "Skipped the server health check: the client is closed or no thread is available",
            none);
      }
    }
  }

  private void run() {
    try {
      if (isUnresponsive()) {
        failOver(
            "did not respond to a request, or to a ping within " + DurationText.display(TIMEOUT));
      } else if (!isUnready()) {
        failoverBackoff = failoverBackoff();
      } else if (System.nanoTime() - nextFailoverNanos >= 0 && isStillUnready()) {
        nextFailoverNanos = System.nanoTime() + failoverBackoff.next().toNanos();
        failOver("rejects writes because it has no leader or its disk is full");
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (IOException | IllegalStateException e) {
      // The connection is currently down or closed.
      log.debug("The server health check or failover did not complete", e);
    } finally {
      running.set(false);
    }
  }

  private static Backoff failoverBackoff() {
    return new Backoff(MIN_FAILOVER_INTERVAL, MAX_FAILOVER_INTERVAL, ThreadLocalRandom.current());
  }

  private void failOver(String reason) throws IOException, InterruptedException {
    log.warn(
        "The server at {} {}; switching to another server",
        ServerUrl.of(String.valueOf(connection.getConnectedUrl())),
        reason);
    ForcedReconnect.run(connection);
  }

  /** Checks again after a delay, because all nodes briefly reject writes during an election. */
  private boolean isStillUnready() throws InterruptedException {
    Thread.sleep(TIMEOUT.toMillis());
    return isUnready();
  }

  /**
   * Returns whether the server reports that it cannot accept writes. Always false for nats-server.
   */
  private boolean isUnready() throws InterruptedException {
    return InfoRequest.send(connection, TIMEOUT).map(info -> !info.ready()).orElse(false);
  }

  /**
   * Any incoming message counts as a response, because the pong may be queued behind a large
   * delivery.
   */
  private boolean isUnresponsive() throws InterruptedException {
    var counts = connection.getStatistics();
    long messages = counts.getInMsgs();
    long reconnects = counts.getReconnects();
    try {
      connection.flush(TIMEOUT);
      return false;
    } catch (TimeoutException silent) {
      // A null URL means that jnats is already reconnecting or closing.
      return connection.getConnectedUrl() != null
          && counts.getInMsgs() == messages
          && counts.getReconnects() == reconnects;
    }
  }
}
