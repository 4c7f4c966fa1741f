package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An automatically reconnecting server connection that hides jnats. Thread-safe. Callbacks run on
 * jnats threads and must not block.
 */
public interface Transport extends AutoCloseable {
  /**
   * Sends a request and completes with the first reply. Fails with {@link NotSentException} if
   * nothing was sent. The caller must apply its own timeout.
   */
  CompletionStage<Incoming> request(Outgoing message);

  /** Publishes an empty message, or drops it if disconnected. */
  void publish(String subject);

  /** Subscribes to {@code subject} on the current connection. Subscribe again after a reconnect. */
  Subscription subscribe(String subject, Consumer<Incoming> receiver);

  /** Returns a new unique inbox subject. */
  String inbox();

  /** Registers a listener for future connection events. */
  void addListener(Listener listener);

  /** Checks the server, and fails over if it cannot serve. Call again while calls stay overdue. */
  void checkServer(Overdue overdue);

  /** Records how long a Holdfast server took to serve one attempt of a call. */
  void answered(long tookNanos);

  /** Returns whether the servers are {@linkplain Slowness slow}. */
  boolean isSlow();

  boolean connected();

  /** Explains why the transport is disconnected, for error messages. */
  String disconnectReason();

  /** Returns the server's maximum message size, in bytes. */
  long maxPayload();

  /** Returns the version of the most recently connected server. */
  String serverVersion();

  /** Returns what the greeting of the most recently connected server says about it. */
  ServerKind serverKind();

  /** The kinds of server that a greeting distinguishes. */
  enum ServerKind {
    HOLDFAST,
    NATS,
    NATS_CLUSTER
  }

  /** Returns the server URLs without credentials, for error messages. */
  String url();

  @Override
  void close();

  /** Receives connection events. */
  interface Listener {
    /** Called after a reconnect. Requests that were in flight may have been lost. */
    void reconnected();

    /** Called when the server sends {@code -ERR}. */
    void serverError(String text);
  }

  /** An active subscription. */
  interface Subscription {
    /** Unsubscribes. A message that is being dispatched may still be delivered. */
    void close();
  }

  /** A message to send. {@code headers} alternates names and values. */
  record Outgoing(String subject, List<String> headers, Bytes payload) {

    public Outgoing {
      headers = List.copyOf(headers);
    }

    public Outgoing(String subject, Bytes payload) {
      this(subject, List.of(), payload);
    }
  }

  /**
   * A received message.
   *
   * @param replyTo the reply subject, or empty
   * @param status the status code, or 0 for an ordinary message
   * @param statusText the status description, or empty
   * @param headers alternating names and values
   */
  record Incoming(
      String subject,
      String replyTo,
      int status,
      String statusText,
      List<String> headers,
      Bytes payload) {

    public Incoming {
      headers = List.copyOf(headers);
    }

    /** Creates a message that has only a payload. */
    public static Incoming of(Bytes payload) {
      return new Incoming("", "", 0, "", List.of(), payload);
    }

    public boolean noResponders() {
      return status == 503;
    }

    /** Returns the last value of a header, or null. */
    public @Nullable String header(String name) {
      for (int i = headers.size() - 2; i >= 0; i -= 2) {
        if (headers.get(i).equals(name)) {
          return headers.get(i + 1);
        }
      }
      return null;
    }
  }

  /** Signals that a request was not sent and is safe to retry. */
  final class NotSentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotSentException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
