package io.holdfast.net.remote.internal.connection;

import io.github.resilience4j.core.IntervalFunction;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.nats.client.AuthenticationException;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.NatsServerPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a jnats connection. When a server rejects the login, jnats waits for the whole connect
 * timeout, so this class aborts the attempt and tries the next server itself.
 *
 * <p>For the same reason it closes a connection whose login is rejected during a reconnect. The
 * owner must then open a new one.
 *
 * @param servers the servers in the order to try
 * @param onDiscovery runs whenever a server advertises the cluster's nodes
 * @param threads the threads for jnats
 */
record JnatsConnector(
    ConnectionSettings settings,
    List<String> servers,
    ExecutorService threads,
    Runnable onDiscovery,
    ConnectionListener events,
    ErrorListener errors) {
  private static final Logger log = LoggerFactory.getLogger(JnatsConnector.class);
  private static final Duration PING_INTERVAL = Duration.ofSeconds(2);

  /** Allows for two jnats pings and one from {@link ServerHealthCheck}. */
  private static final int MAX_SILENT_PINGS = 3;

  /**
   * Connects to one of the servers.
   *
   * @throws UnauthorisedException if a server rejects the credentials and none accepts them
   * @throws io.holdfast.kv.UnavailableException if no server is reachable
   */
  Connection open() throws InterruptedException {
    var order = new ArrayList<>(servers);
    for (int others = order.size() - 1; ; others--) {
      var login = new LoginListener(errors, threads);
      Connection connection = tryOnce(order, login);
      if (connection != null) {
        return connection;
      }
      if (others == 0) {
        throw new UnauthorisedException(
            "the server at "
                + settings.redactedUrls()
                + " refused the credentials: "
                + login.refusal()
                + "; check user and password, token or key");
      }
      // Start the next attempt with a different server.
      Collections.rotate(order, -1);
    }
  }

  /** Returns the connection, or null if a server rejected the login. */
  private @Nullable Connection tryOnce(List<String> order, LoginListener login)
      throws InterruptedException {
    Optional<SSLContext> tls = settings.tls();
    Options jnats = jnatsOptions(order, tls, login);
    var attempt = new Attempt(jnats);
    threads.execute(attempt);
    // If closed while connecting, jnats would keep waiting until the connect timeout.
    login.onClosed(() -> attempt.cancel(true));
    try {
      Connection connection = attempt.get();
      if (login.refusal().isEmpty()) {
        return connection;
      }
    } catch (InterruptedException e) {
      attempt.abandon();
      throw e;
    } catch (CancellationException refused) {
      log.debug("Cancelled a connection attempt after the server rejected the login");
    } catch (ExecutionException e) {
      failed(e.getCause(), tls, login);
    }
    login.awaitClosed();
    return null;
  }

  /** Throws the appropriate exception unless the failure was a rejected login. */
  private void failed(@Nullable Throwable reason, Optional<SSLContext> tls, LoginListener login) {
    if (reason instanceof AuthenticationException refused) {
      login.refuse(String.valueOf(refused.getMessage()));
    } else if (!(reason instanceof IOException)) {
      throw reason instanceof RuntimeException known ? known : new IllegalStateException(reason);
    } else if (login.refusal().isEmpty()) {
      throw new ConnectDiagnostics(
              settings.servers(),
              settings.options().connectTimeout(),
              tls.orElse(null),
              settings.tlsFirst())
          .explain();
    }
  }

  private Options jnatsOptions(List<String> order, Optional<SSLContext> tls, ErrorListener errors) {
    var builder =
        new Options.Builder()
            .servers(order.toArray(new String[0]))
            .noRandomize()
            .serverPool(new DiscoveryPool(onDiscovery))
            .connectionName(settings.options().connectionName())
            .connectionTimeout(settings.options().connectTimeout())
            .maxReconnects(-1)
            .reconnectBufferSize(0)
            .reconnectDelayHandler(
                new ReconnectBackoff(ConnectionSettings.backoff(settings.options())))
            .pingInterval(PING_INTERVAL)
            .maxPingsOut(MAX_SILENT_PINGS)
            .reportNoResponders()
            // Queued requests then share a write. A single request is still sent at once.
            .dontForceFlushOnRequest()
            .supportUTF8Subjects()
            .executor(threads)
            .connectExecutor(threads)
            .callbackExecutor(
                JnatsExecutor.single(settings.options().connectionName() + "-nats-events"))
            .errorListener(errors)
            .connectionListener(events);
    settings.login().ifPresent(login -> login.applyTo(builder));
    // Only this mode resolves host names and still verifies the certificate against the name
    // instead of the IP address.
    tls.ifPresent(
        context ->
            builder
                .sslContext(context)
                .hostnameResolveMode(Options.HostnameResolveMode.HappyEyeballs));
    if (settings.tlsFirst()) {
      builder.tlsFirst();
    }
    try {
      return builder.build();
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new InvalidArgumentException(
          "cannot connect to "
              + settings.redactedUrls()
              + ": "
              + e.getMessage()
              + "; a URL looks like nats://127.0.0.1:4222",
          e);
    }
  }

  /** A cancellable connection attempt that closes a connection established after cancellation. */
  private static final class Attempt extends FutureTask<Connection> {
    Attempt(Options jnats) {
      super(() -> Nats.connect(jnats));
    }

    /** Cancels the attempt, or closes the connection if it already succeeded. */
    void abandon() throws InterruptedException {
      if (!cancel(true)) {
        try {
          get().close();
        } catch (ExecutionException e) {
          log.debug("The cancelled connection attempt had already failed", e);
        }
      }
    }

    @Override
    protected void set(Connection made) {
      super.set(made);
      if (isCancelled()) {
        try {
          made.close();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  /** A jnats server pool that reports when a server advertises other nodes. */
  private static final class DiscoveryPool extends NatsServerPool {
    private final Runnable onDiscovery;

    DiscoveryPool(Runnable onDiscovery) {
      this.onDiscovery = onDiscovery;
    }

    @Override
    public boolean acceptDiscoveredUrls(List<String> urls) {
      boolean unknown = super.acceptDiscoveredUrls(urls);
      onDiscovery.run();
      return unknown;
    }
  }

  /** Supplies the delay between rounds of reconnect attempts. */
  private record ReconnectBackoff(IntervalFunction backoff)
      implements io.nats.client.ReconnectDelayHandler {
    @Override
    public Duration getWaitTime(long rounds) {
      return Duration.ofMillis(backoff.apply((int) Math.min(Math.max(1, rounds), 1000)));
    }
  }

  /**
   * Detects a rejected login and forwards all other errors. Thread-safe: the rejection is never
   * cleared.
   */
  private static final class LoginListener implements ErrorListener {
    private static final List<String> REFUSALS =
        List.of(
            "authorization violation",
            "user authentication expired",
            "account authentication expired");

    private final ErrorListener others;
    private final ExecutorService threads;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile String refusal = "";

    LoginListener(ErrorListener others, ExecutorService threads) {
      this.others = others;
      this.threads = threads;
    }

    /** Returns the server's error text, or an empty string if the login was not rejected. */
    String refusal() {
      return refusal;
    }

    /** Records a rejection for which jnats has already closed the connection. */
    void refuse(String text) {
      if (refusal.isEmpty()) {
        refusal = text;
        closed.complete(null);
      }
    }

    /** Runs {@code task} after the rejected connection has been closed, even if closing failed. */
    void onClosed(Runnable task) {
      var unused = closed.whenComplete((nothing, error) -> task.run());
    }

    /** Waits for the close, which jnats bounds and which usually takes milliseconds. */
    void awaitClosed() throws InterruptedException {
      try {
        closed.get();
      } catch (ExecutionException e) {
        log.debug("Failed to close a connection after its login was rejected", e);
      }
    }

    @Override
    public void errorOccurred(Connection source, String error) {
      var status = source.getStatus();
      boolean loggingIn =
          status == Connection.Status.CONNECTING || status == Connection.Status.RECONNECTING;
      String text = error.toLowerCase(Locale.ROOT);
      if (loggingIn && refusal.isEmpty() && REFUSALS.stream().anyMatch(text::contains)) {
        refusal = error;
        closeSoon(source);
      } else {
        others.errorOccurred(source, error);
      }
    }

    /** Closes on another thread, because closing waits for the thread that runs this callback. */
    private void closeSoon(Connection source) {
      try {
        threads.execute(() -> close(source));
      } catch (RejectedExecutionException noThread) {
        closed.completeExceptionally(noThread);
      }
    }

    private void close(Connection source) {
      try {
        source.close();
        closed.complete(null);
      } catch (InterruptedException | RuntimeException e) {
        closed.completeExceptionally(e);
      }
    }

    @Override
    public void exceptionOccurred(Connection source, Exception failure) {
      others.exceptionOccurred(source, failure);
    }
  }
}
