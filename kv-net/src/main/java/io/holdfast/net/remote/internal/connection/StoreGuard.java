package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.remote.internal.connection.AttemptFailedException.Kind;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Decides which stores a client accepts. It stays with the first durable store that it uses, unless
 * that has gone back in time, and follows only one that a restore or recovery has made. A client of
 * a server in memory or of NATS has no store to stay with.
 *
 * <p>Its owner sends {@link #seen} with each login, asks for the {@link #refusal} of the answer,
 * and calls {@link #adopt} once requests go to that server. Confined to the owner's thread, except
 * for {@link #seen}.
 */
final class StoreGuard {
  private static final Log log = Log.of(StoreGuard.class);
  private static final int MAX_REPLACED = 16;

  private final Runnable onRollback;

  /** An earlier restore by release 0.12.0 looks like any other, but its tokens are lower. */
  private final Deque<StoreId> replaced = new ArrayDeque<>();

  private StoreId store = StoreId.UNKNOWN;
  private volatile SeenRevisions seen = SeenRevisions.NONE;

  /** {@code onRollback} runs on any thread when a store is found behind; see {@link #rollback}. */
  StoreGuard(Runnable onRollback) {
    this.onRollback = onRollback;
  }

  /** Returns the client's store. */
  StoreId store() {
    return store;
  }

  /** Returns what the client has seen in its store. */
  SeenRevisions seen() {
    return seen;
  }

  /** Returns why the client must leave all servers of its store, or null. */
  @Nullable String rollback() {
    return seen.rollback();
  }

  /** Returns why a server that has answered a login must not be used, or null if it may be. */
  @Nullable AttemptFailedException refusal(Health health) {
    StoreId found = health.store();
    if (!store.isDurable()) {
      return null;
    }
    if (!found.isKnown()) {
      return wrongStore(
          ("the server does not name its store, so it may not be %s: start it on its own data, or"
                  + " let it join that cluster; the user must be allowed $HOLDFAST.API.INFO")
              .formatted(store.describe()));
    }
    if (!found.isDurable() || store.differsFrom(found)) {
      return found.isRestored()
              && !found.isEarlierRestoreThan(store)
              && replaced.stream().allMatch(found::differsFrom)
          ? null
          : wrongStore(
              ("it serves %s, which is neither the store used so far (%s) nor a new restore, and"
                      + " could grant its locks again. Start the server on its own data, or restore"
                      + " a backup; to accept a new store, restart this client")
                  .formatted(found.describe(), store.describe()));
    }
    String rollback = rollback();
    if (rollback != null) {
      return wrongStore(rollback);
    }
    return health.caughtUp()
        ? null
        : wrongStore(
            "the node lacks writes that this client has seen, and has no leader to catch up with:"
                + " start or reconnect a majority of the nodes");
  }

  private static AttemptFailedException wrongStore(String reason) {
    return new AttemptFailedException(Kind.WRONG_STORE, reason);
  }

  /** Makes a store the client's own, unless it is unknown. */
  void adopt(StoreId next) {
    if (!next.isKnown()) {
      return;
    }
    boolean replaces = store.differsFrom(next);
    if (replaces) {
      log.warn(
          "Following a restore or recovery: {} replaces {}", next.describe(), store.describe());
      replaced.add(store);
      if (replaced.size() > MAX_REPLACED) {
        replaced.remove();
      }
    }
    if (replaces || !store.isDurable()) {
      seen = new SeenRevisions(next, onRollback);
    }
    store = next;
  }
}
