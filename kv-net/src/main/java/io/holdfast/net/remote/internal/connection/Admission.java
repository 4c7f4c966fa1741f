package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.remote.internal.connection.AttemptFailedException.Kind;
import io.holdfast.net.remote.internal.connection.ServerConnection.Endpoint;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.login.ServerUrl;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which servers a client may use, and logs the refusals of both sides. Confined to the
 * pool's mailbox.
 */
final class Admission {
  private static final Log log = Log.of(Admission.class);
  private static final int MAX_LOGGED = 16;

  private final KnownServers servers;
  private final StoreGuard guard;

  /** What has been logged since the client last changed its link. */
  private final Set<String> logged = new HashSet<>();

  private volatile String latest = "";

  Admission(KnownServers servers, StoreGuard guard) {
    this.servers = servers;
    this.guard = guard;
  }

  /** Returns why a server that has answered must not be used, or null. */
  @Nullable AttemptFailedException refusal(Endpoint endpoint, Health health) {
    return servers.isTrusted(endpoint, health)
        ? guard.refusal(health)
        : new AttemptFailedException(Kind.UNAVAILABLE, "the server belongs to another cluster");
  }

  /** Returns the latest refusal since the last change of link, or an empty string. Thread-safe. */
  String latestRefusal() {
    return latest;
  }

  void changedLink() {
    latest = "";
    logged.clear();
  }

  /** Logs each refusal once. {@code spare} is true if the client has a link that works. */
  void attemptFailed(ServerUrl url, Throwable failure, boolean spare) {
    Throwable cause = Waiting.causeOf(failure);
    log.debug("A connection attempt to {} failed: {}", url, cause.toString());
    boolean refused = cause instanceof AttemptFailedException attempt && attempt.isRefusal();
    if (!refused && !(cause instanceof UnauthorisedException)) {
      return;
    }
    String text = (refused ? url + ": " : "") + cause.getMessage();
    if (!spare) {
      latest = text;
    }
    if (logged.size() < MAX_LOGGED && logged.add(text)) {
      String what = spare ? "open a spare connection for a failover" : "reconnect";
      log.warn("Cannot {}, will keep retrying: {}", what, text);
    }
  }
}
