package io.holdfast.net.remote;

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
 * Opens a jnats connection. When a server rejects the login, jnats waits for the whole connect timeout, so this class aborts the attempt and tries the next server itself. <p>For the same reason it closes a connection whose login is rejected during a reconnect. The owner must then open a new one.
 * @param servers the servers in the order to try
 * @param told runs whenever a server advertises the cluster's nodes
 * @param threads the threads for jnats
 */
record FirstConnection(
    ConnectionSettings settings,
    List<String> servers,
    ExecutorService threads,
    Runnable told,
    ConnectionListener events,
    ErrorListener errors) {
  private static final Logger log = LoggerFactory.getLogger(FirstConnection.class);
  private static final Duration PING_INTERVAL = Duration.ofSeconds(2);

  /**
 * Allows for two jnats pings and one from {@link HangCheck}.
 */
  private static final int MAX_SILENT_PINGS = 3;

  /**
 * Connects to one of the servers.
 * @throws UnauthorisedException if a server rejects the credentials and none accepts them
 * @throws io.holdfast.kv.UnavailableException if no server is reachable
 */
  Connection open() throws InterruptedException {
    var order = new ArrayList<>(servers);
    for (int others = order.size() - 1; ; others--) {
      var login = new Login(errors, threads);
      Connection connection = tryOnce(order, login);
      if (connection != null) {
        return connection;
      }
      if (others == 0) {
        throw new UnauthorisedException(
            "the server at "
                + settings.shownUrls()
                + " refused the credentials: "
                + login.refusal()
                + "; check user and password, token or key");
      }
      // Start the next attempt with a different server.
      Collections.rotate(order, -1);
    }
  }

  /**
 * Returns the connection, or null if a server rejected the login.
 */
  private @Nullable Connection tryOnce(List<String> order, Login login)
      throws InterruptedException {
    Optional<SSLContext> tls = settings.tls();
    Options library = libraryOptions(order, tls, login);
    var attempt = new Attempt(library);
    threads.execute(attempt);
    // If closed while connecting, jnats would keep waiting until the connect timeout.
    login.onClosed(() -> attempt.cancel(true));
    try {
      Connection connection = attempt.get();
      if (login.refusal().isEmpty()) {
        return connection;
      }
    } catch (InterruptedException e) {
      attempt.giveUp();
      throw e;
    } catch (CancellationException refused) {
      log.debug("Cancelled a connection attempt after the server rejected the login");
    } catch (ExecutionException e) {
      failed(e.getCause(), tls, login);
    }
    login.awaitClosed();
    return null;
  }

  /**
 * Throws the appropriate exception unless the failure was a rejected login.
 */
  private void failed(@Nullable Throwable why, Optional<SSLContext> tls, Login login) {
    if (why instanceof AuthenticationException refused) {
      login.refuse(String.valueOf(refused.getMessage()));
    } else if (!(why instanceof IOException)) {
      throw why instanceof RuntimeException known ? known : new IllegalStateException(why);
    } else if (login.refusal().isEmpty()) {
      throw new Unreachable(
              settings.servers(), settings.options().connectTimeout(), tls.orElse(null), settings.tlsFirst())
          .explain();
    }
  }

  private Options libraryOptions(
      List<String> order, Optional<SSLContext> tls, ErrorListener errors) {
    var builder =
        new Options.Builder()
            .servers(order.toArray(new String[0]))
            .noRandomize()
            .serverPool(new ToldServers(told))
            .connectionName(settings.options().connectionName())
            .connectionTimeout(settings.options().connectTimeout())
            .maxReconnects(-1)
            .reconnectBufferSize(0)
            .reconnectDelayHandler(new Pauses(ConnectionSettings.backoff(settings.options())))
            .pingInterval(PING_INTERVAL)
            .maxPingsOut(MAX_SILENT_PINGS)
            .reportNoResponders()
            .supportUTF8Subjects()
            .executor(threads)
            .connectExecutor(threads)
            .callbackExecutor(LibraryThreads.one(settings.options().connectionName() + "-nats-events"))
            .errorListener(errors)
            .connectionListener(events);
    settings.login().ifPresent(login -> login.at(builder));
    // Only this mode resolves host names and still verifies the certificate against the name instead of the IP address.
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
              + settings.shownUrls()
              + ": "
              + e.getMessage()
              + "; a URL looks like nats://127.0.0.1:4222",
          e);
    }
  }

  /**
 * A cancellable connection attempt that closes a connection established after cancellation.
 */
  private static final class Attempt extends FutureTask<Connection> {
    Attempt(Options library) {
      super(() -> Nats.connect(library));
    }

    /**
 * Cancels the attempt, or closes the connection if it already succeeded.
 */
    void giveUp() throws InterruptedException {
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

  /**
 * A jnats server pool that reports when a server advertises other nodes.
 */
  private static final class ToldServers extends NatsServerPool {
    private final Runnable told;

    ToldServers(Runnable told) {
      this.told = told;
    }

    @Override
    public boolean acceptDiscoveredUrls(List<String> urls) {
      boolean unknown = super.acceptDiscoveredUrls(urls);
      told.run();
      return unknown;
    }
  }

  /**
 * Supplies the delay between rounds of reconnect attempts.
 */
  private record Pauses(IntervalFunction backoff) implements io.nats.client.ReconnectDelayHandler {
    @Override
    public Duration getWaitTime(long rounds) {
      return Duration.ofMillis(backoff.apply((int) Math.min(Math.max(1, rounds), 1000)));
    }
  }

  /**
 * Detects a rejected login and forwards all other errors. Thread-safe: the rejection is never cleared.
 */
  private static final class Login implements ErrorListener {
    private static final List<String> REFUSALS =
        List.of(
            "authorization violation",
            "user authentication expired",
            "account authentication expired");

    private final ErrorListener others;
    private final ExecutorService threads;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile String refusal = "";

    Login(ErrorListener others, ExecutorService threads) {
      this.others = others;
      this.threads = threads;
    }

    /**
 * Returns the server's error text, or an empty string if the login was not rejected.
 */
    String refusal() {
      return refusal;
    }

    /**
 * Records a rejection for which jnats has already closed the connection.
 */
    void refuse(String words) {
      if (refusal.isEmpty()) {
        refusal = words;
        closed.complete(null);
      }
    }

    /**
 * Runs {@code task} after the rejected connection has been closed, even if closing failed.
 */
    void onClosed(Runnable task) {
      var unused = closed.whenComplete((nothing, error) -> task.run());
    }

    /**
 * Waits for the close, which jnats bounds and which usually takes milliseconds.
 */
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
      String words = error.toLowerCase(Locale.ROOT);
      if (loggingIn && refusal.isEmpty() && REFUSALS.stream().anyMatch(words::contains)) {
        refusal = error;
        closeSoon(source);
      } else {
        others.errorOccurred(source, error);
      }
    }

    /**
 * Closes on another thread, because closing waits for the thread that runs this callback.
 */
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
