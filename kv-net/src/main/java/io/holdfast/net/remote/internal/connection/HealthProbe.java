package io.holdfast.net.remote.internal.connection;

import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.InfoReply;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.json.MalformedJsonException;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.connection.Transport.Incoming;
import io.nats.client.Connection;
import io.nats.client.api.ServerInfo;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Requests the health of one connection's server: with the extension's {@code INFO} request where
 * that is available, otherwise with a ping. Thread-safe.
 */
final class HealthProbe {
  /** Bounds how long a request can be queued on a connection that is slow but not silent. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final Health UNKNOWN = new Health(true, "", StoreId.UNKNOWN);

  private final Executor threads;
  private final Set<Runnable> onDenial = ConcurrentHashMap.newKeySet();
  private volatile boolean denied;

  /** Sending can block, so it happens on {@code threads}. */
  HealthProbe(Executor threads) {
    this.threads = threads;
  }

  /**
   * Recognizes Holdfast by the runtime in its greeting, because jnats hides unknown fields. A NATS
   * server may forbid the request or leave it unanswered.
   */
  static boolean isHoldfast(ServerInfo greeting) {
    return String.valueOf(greeting.getGoVersion()).startsWith("java");
  }

  /** Returns whether a server's error says that the user may not send the request. */
  static boolean isDenial(String error) {
    return error.contains("Permissions Violation for Publish to \"" + ExtensionSubject.info());
  }

  /** Uses pings from now on. The denial itself shows that the server responds. */
  void denied() {
    denied = true;
    onDenial.forEach(Runnable::run);
  }

  CompletionStage<Health> send(Connection nats) {
    var answer = new CompletableFuture<Health>();
    Runnable assumeHealthy = () -> answer.complete(UNKNOWN);
    onDenial.add(assumeHealthy);
    try {
      threads.execute(() -> send(nats, answer));
    } catch (RejectedExecutionException noThread) {
      // A shortage of threads says nothing against the server.
      answer.complete(UNKNOWN);
    }
    return answer.whenComplete((health, failure) -> onDenial.remove(assumeHealthy));
  }

  private void send(Connection nats, CompletableFuture<Health> answer) {
    boolean holdfast = isHoldfast(nats.getServerInfo());
    try {
      if (holdfast && !denied) {
        var unused =
            nats.requestWithTimeout(ExtensionSubject.info(), InfoRequest.BODY.toArray(), TIMEOUT)
                .handle(JnatsMessages::reply)
                .thenAccept(reply -> answer.complete(read(reply, nats.getServerInfo())))
                .exceptionally(
                    failure -> {
                      answer.completeExceptionally(failure);
                      return null;
                    });
      } else {
        nats.flush(TIMEOUT);
        boolean ready = !nats.getServerInfo().isLameDuckMode();
        answer.complete(new Health(ready, "", holdfast ? StoreId.UNKNOWN : StoreId.NATS));
      }
    } catch (TimeoutException | InterruptedException | RuntimeException e) {
      answer.completeExceptionally(e);
    }
  }

  private static Health read(Incoming reply, ServerInfo greeting) {
    try {
      var fields = JsonFields.parse(reply.payload());
      if (fields.has("error")) {
        return UNKNOWN;
      }
      var info = InfoReply.read(fields);
      var store = new StoreId(info.cluster(), fields.textOrEmpty("directory_id"));
      return new Health(info.ready() && !greeting.isLameDuckMode(), info.leader(), store);
    } catch (MalformedJsonException noExtension) {
      return UNKNOWN;
    }
  }
}
