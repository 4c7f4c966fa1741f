package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.net.extension.InfoReply;
import io.holdfast.net.protocol.DomainSubject;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener;
import io.nats.client.Dispatcher;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamStatusException;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A transport backed by one jnats connection. Exposes no jnats types or exceptions. Thread-safe.
 *
 * <p>The reconnect buffer is disabled, so a request is either sent now or fails as not sent.
 * Requests are sent immediately and hold no thread. jnats reconnects with jittered backoff until a
 * server rejects the login, which closes this transport.
 */
final class JnatsTransport implements Transport {
  private static final Logger log = LoggerFactory.getLogger(JnatsTransport.class);

  private final String url;
  private final String domain;
  private final Duration requestTimeout;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Connection connection;
  private final Dispatcher dispatcher;
  private final ServerHealthCheck healthCheck;

  /** Whether to log events above DEBUG level. Set once the first connection succeeds. */
  private volatile boolean logEvents;

  private JnatsTransport(ConnectionSettings settings, List<String> servers, ExecutorService threads)
      throws InterruptedException {
    this.url = settings.redactedUrls();
    this.domain = settings.options().jetStreamDomain().orElse("");
    this.requestTimeout = settings.options().requestTimeout();
    this.connection =
        new JnatsConnector(
                settings,
                servers,
                threads,
                () -> listeners.forEach(Listener::serversDiscovered),
                new Events(),
                new Errors())
            .open();
    this.dispatcher = dispatcher(connection);
    this.healthCheck = new ServerHealthCheck(connection, threads);
    listeners.add(new DeniedInboxHandler(connection, threads));
  }

  /**
   * Closes the connection on failure, for example if the executor has been shut down, to avoid
   * leaking it.
   */
  private static Dispatcher dispatcher(Connection connection) throws InterruptedException {
    try {
      return connection.createDispatcher();
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Connects to one of {@code servers}, allowing the connect timeout for each.
   *
   * @param threads the threads for jnats; the caller shuts them down
   * @throws UnavailableException if no server is reachable
   * @throws UnauthorisedException if a server rejects the credentials and none accepts them
   */
  static JnatsTransport connect(
      ConnectionSettings settings, List<String> servers, ExecutorService threads)
      throws InterruptedException {
    return new JnatsTransport(settings, servers, threads);
  }

  /** Returns whether the connection is permanently closed. */
  boolean isClosed() {
    return connection.getStatus() == Connection.Status.CLOSED;
  }

  /**
   * Requests the leader's client address. Returns an empty string if this server is the leader or
   * the leader is unknown.
   */
  String leader() throws InterruptedException {
    try {
      return InfoRequest.send(connection, requestTimeout).map(InfoReply::leader).orElse("");
    } catch (IllegalStateException disconnected) {
      return "";
    }
  }

  boolean isConnectedTo(ServerUrl url) {
    String now = connection.getConnectedUrl();
    return now != null && ServerUrl.of(now).isSameServer(url);
  }

  /** Returns the nodes advertised by the server, as {@code HOST:PORT}. */
  List<String> advertisedServers() {
    List<String> urls = connection.getServerInfo().getConnectURLs();
    return urls == null ? List.of() : List.copyOf(urls);
  }

  /** Closes a connection that is no longer needed, logging only at DEBUG level. */
  void closeQuietly() {
    logEvents = false;
    close();
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    CompletionStage<Message> answer;
    try {
      Headers headers = headers(message.headers());
      answer =
          connection.requestWithTimeout(
              inDomain(message.subject()),
              headers,
              message.payload().toArray(),
              requestTimeout.multipliedBy(2));
    } catch (IllegalStateException e) {
      return CompletableFuture.failedFuture(
          new NotSentException(String.valueOf(e.getMessage()), e));
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          new InvalidArgumentException(
              "a message to " + url + " cannot be sent: " + e.getMessage(), e));
    }
    return answer.handle(JnatsTransport::incoming);
  }

  private static Incoming incoming(Message answer, Throwable failure) {
    if (failure == null) {
      return incoming(answer);
    }
    if (failure instanceof JetStreamStatusException status && status.getStatus().isNoResponders()) {
      return new Incoming("", "", status.getStatus().getCode(), "", List.of(), Bytes.EMPTY);
    }
    throw new AnswerLostException(failure);
  }

  private static Incoming incoming(Message message) {
    String replyTo = message.getReplyTo();
    boolean status = message.isStatusMessage();
    return new Incoming(
        message.getSubject(),
        replyTo == null ? "" : replyTo,
        status ? message.getStatus().getCode() : 0,
        status ? String.valueOf(message.getStatus().getMessage()) : "",
        message.hasHeaders() ? headers(message.getHeaders()) : List.of(),
        Bytes.wrap(message.getData()));
  }

  private static List<String> headers(Headers headers) {
    var found = new ArrayList<String>();
    headers.forEach(
        (name, values) ->
            values.forEach(
                value -> {
                  found.add(name);
                  found.add(value);
                }));
    return found;
  }

  private static Headers headers(List<String> namesAndValues) {
    var headers = new Headers();
    for (int i = 0; i < namesAndValues.size(); i += 2) {
      headers.add(namesAndValues.get(i), namesAndValues.get(i + 1));
    }
    return headers;
  }

  @Override
  public void publish(String subject) {
    uninterrupted(
        () -> {
          try {
            connection.publish(inDomain(subject), new byte[0]);
          } catch (IllegalStateException e) {
            log.debug("Not connected to {}: a message to {} was dropped", url, subject);
          }
        });
  }

  /**
   * Clears the interrupt flag while sending, because jnats silently drops messages from interrupted
   * threads.
   */
  private static void uninterrupted(Runnable sending) {
    boolean interrupted = Thread.interrupted();
    try {
      sending.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public Subscription subscribe(String subject, Consumer<Incoming> receiver) {
    try {
      var subscription =
          dispatcher.subscribe(subject, message -> receiver.accept(incoming(message)));
      return () -> uninterrupted(() -> unsubscribe(subscription));
    } catch (IllegalStateException e) {
      throw new UnavailableException("the connection to " + url + " is closed", e);
    }
  }

  private void unsubscribe(io.nats.client.Subscription subscription) {
    try {
      dispatcher.unsubscribe(subscription);
    } catch (IllegalStateException closed) {
      log.debug("Skipped unsubscribing: the connection to {} is already closed", url);
    }
  }

  @Override
  public String inbox() {
    return connection.createInbox();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void checkServer() {
    healthCheck.begin();
  }

  @Override
  public boolean connected() {
    return connection.getStatus() == Connection.Status.CONNECTED;
  }

  @Override
  public String disconnectReason() {
    return "not connected, check that the server is running and reachable";
  }

  @Override
  public long maxPayload() {
    return connection.getMaxPayload();
  }

  @Override
  public String serverVersion() {
    return connection.getServerInfo().getVersion();
  }

  @Override
  public ServerKind serverKind() {
    if (InfoRequest.isHoldfast(connection)) {
      return ServerKind.HOLDFAST;
    }
    String cluster = connection.getServerInfo().getCluster();
    return cluster == null || cluster.isEmpty() ? ServerKind.NATS : ServerKind.NATS_CLUSTER;
  }

  private String inDomain(String subject) {
    return domain.isEmpty() || InfoRequest.isHoldfast(connection)
        ? subject
        : DomainSubject.withDomain(domain, subject);
  }

  @Override
  public String url() {
    return url;
  }

  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    try {
      connection.close();
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Signals that no reply will arrive for a request that may have been executed. */
  static final class AnswerLostException extends RuntimeException {
    private static final long serialVersionUID = 1;

    AnswerLostException(Throwable cause) {
      super("the connection was lost before the reply arrived", cause);
    }
  }

  /**
   * Logs and forwards connection events. Failures before the first connection are reported by
   * {@code connect} instead. Called by one jnats thread at a time.
   */
  private final class Events implements ConnectionListener {
    private boolean disconnected;

    @Override
    @SuppressWarnings("deprecation") // abstract in jnats, which calls only the other overload
    public void connectionEvent(Connection source, ConnectionListener.Events event) {
      log.debug("Connection to {}: {}", url, event);
    }

    @Override
    public void connectionEvent(
        Connection source, ConnectionListener.Events event, Long time, String uriDetails) {
      if (event == ConnectionListener.Events.CONNECTED) {
        logEvents = true;
      }
      // Every failed reconnect attempt reports DISCONNECTED again.
      boolean again = event == ConnectionListener.Events.DISCONNECTED && disconnected;
      disconnected = event == ConnectionListener.Events.DISCONNECTED;
      log.atLevel(logEvents && !again ? Level.INFO : Level.DEBUG)
          .log("Connection to {}: {}", url, event);
      if (event == ConnectionListener.Events.RECONNECTED) {
        listeners.forEach(Listener::reconnected);
      } else if (event == ConnectionListener.Events.CLOSED) {
        listeners.forEach(Listener::ended);
      }
    }
  }

  private final class Errors implements ErrorListener {
    @Override
    public void errorOccurred(Connection source, String error) {
      log.atLevel(logEvents ? Level.WARN : Level.DEBUG)
          .log("The server at {} reported an error: {}", url, error);
      listeners.forEach(listener -> listener.serverError(error));
    }

    @Override
    public void exceptionOccurred(Connection source, Exception failure) {
      log.debug("Connection to {}: {}", url, failure.toString());
    }
  }
}
