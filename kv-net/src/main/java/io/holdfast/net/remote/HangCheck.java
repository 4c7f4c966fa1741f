package io.holdfast.net.remote;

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
 * Fails over when the server hangs or is partitioned from its cluster, sooner than jnats pings would. After a missed reply it pings the server and asks whether it accepts writes. The client stays if the server is merely slow or is the only one. <p>Thread-safe. At most one check runs at a time.
 */
final class HangCheck {
  private static final Logger log = LoggerFactory.getLogger(HangCheck.class);

  /**
 * Long enough to tolerate a garbage collection pause on the server.
 */
  private static final Duration PATIENCE = Duration.ofMillis(1500);

  private static final Duration SHORTEST_STAY = Duration.ofSeconds(2);
  private static final Duration LONGEST_STAY = Duration.ofSeconds(30);

  private final Connection connection;
  private final ExecutorService threads;
  private final AtomicBoolean running = new AtomicBoolean();

  /**
 * Limits the failover rate when no node has a leader. Used only by the running check.
 */
  private Backoff stays = stays();

  private long stayUntil = System.nanoTime();

  /**
 * Creates the check, which occupies one of {@code threads} while it runs.
 */
  HangCheck(Connection connection, ExecutorService threads) {
    this.connection = connection;
    this.threads = threads;
  }

  /**
 * Starts a check, unless one is running or there is no other server.
 */
  void begin() {
    if (connection.getServers().size() > 1 && running.compareAndSet(false, true)) {
      try {
        threads.execute(this::run);
      } catch (RejectedExecutionException none) {
        running.set(false);
        log.debug("Skipped the server health check: the client is closed or no thread is available", none);
      }
    }
  }

  private void run() {
    try {
      if (hangs()) {
        leave("did not respond to a request, or to a ping within " + DurationText.display(PATIENCE));
      } else if (!isCutOff()) {
        stays = stays();
      } else if (System.nanoTime() - stayUntil >= 0 && isStillCutOff()) {
        stayUntil = System.nanoTime() + stays.next().toNanos();
        leave("rejects writes because it has no leader or its disk is full");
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

  private static Backoff stays() {
    return new Backoff(SHORTEST_STAY, LONGEST_STAY, ThreadLocalRandom.current());
  }

  private void leave(String why) throws IOException, InterruptedException {
    log.warn(
        "The server at {} {}; switching to another server",
        ServerUrl.of(String.valueOf(connection.getConnectedUrl())),
        why);
    ForcedReconnect.of(connection);
  }

  /**
 * Checks again after a delay, because all nodes briefly reject writes during an election.
 */
  private boolean isStillCutOff() throws InterruptedException {
    Thread.sleep(PATIENCE.toMillis());
    return isCutOff();
  }

  /**
 * Returns whether the server reports that it cannot accept writes. Always false for nats-server.
 */
  private boolean isCutOff() throws InterruptedException {
    return InfoQuestion.ask(connection, PATIENCE).map(info -> !info.ready()).orElse(false);
  }

  /**
 * Any incoming message counts as a response, because the pong may be queued behind a large delivery.
 */
  private boolean hangs() throws InterruptedException {
    var counts = connection.getStatistics();
    long messages = counts.getInMsgs();
    long reconnects = counts.getReconnects();
    try {
      connection.flush(PATIENCE);
      return false;
    } catch (TimeoutException silent) {
      // A null URL means that jnats is already reconnecting or closing.
      return connection.getConnectedUrl() != null
          && counts.getInMsgs() == messages
          && counts.getReconnects() == reconnects;
    }
  }
}
