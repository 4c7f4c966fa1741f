package io.holdfast.net.server.internal.connection;

import io.holdfast.net.access.AccessRules;
import io.holdfast.net.internal.wire.ExtensionNames;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.access.Identity;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks a server's clients and broadcasts {@code INFO} updates to them. Thread-safe; work for each
 * client runs on its event loop.
 */
public final class Clients {
  private static final String REFUSAL = "Authorization Violation";

  private final Greeting greeting;
  private final Set<Client> all = ConcurrentHashMap.newKeySet();
  private final Set<Client> spares = ConcurrentHashMap.newKeySet();
  private final Map<InetAddress, Integer> perAddress = new ConcurrentHashMap<>();
  private volatile List<String> alternatives = List.of();
  private volatile boolean lameDuck;

  /** Creates an empty registry that builds {@code INFO} frames with {@code greeting}. */
  public Clients(Greeting greeting) {
    this.greeting = greeting;
  }

  void add(Client client) {
    all.add(client);
    perAddress.merge(client.from(), 1, Integer::sum);
  }

  void remove(Client client) {
    spares.remove(client);
    if (all.remove(client)) {
      perAddress.computeIfPresent(client.from(), (from, many) -> many == 1 ? null : many - 1);
    }
  }

  /** Returns the number of connected clients. */
  public int count() {
    return all.size();
  }

  /** Counts, by user, the clients that logged in with a previous password. */
  public Map<String, Long> withPreviousPassword(AccessRules rules) {
    var counts = new HashMap<String, Long>();
    for (Client client : all) {
      Identity identity = client.connection().identity();
      if (identity != null && identity.isPreviousIn(rules)) {
        counts.merge(identity.name(), 1L, Long::sum);
      }
    }
    return counts;
  }

  /**
   * Closes a spare connection if {@code client}, which must already be registered, exceeds a limit.
   * Returns false if it does and there is none to close.
   */
  boolean makeRoom(Client client, ConnectionLimits limits) {
    boolean crowded = perAddress.getOrDefault(client.from(), 0) > limits.maxPerAddress();
    if (!crowded && all.size() <= limits.maxConnections()) {
      return true;
    }
    Iterator<Client> candidates = spares.iterator();
    while (candidates.hasNext()) {
      Client spare = candidates.next();
      // Another event loop may take the same spare, so only a successful removal counts.
      if ((!crowded || spare.from().equals(client.from())) && spares.remove(spare)) {
        evict(spare);
        return true;
      }
    }
    return false;
  }

  /** Keeps the last quarter of each limit free of spares, so that few have to be evicted. */
  void declareSpare(Client client, boolean spare, ConnectionLimits limits) {
    if (!spare) {
      spares.remove(client);
    } else if (all.contains(client)
        && spares.add(client)
        && (isNear(all.size(), limits.maxConnections())
            || isNear(perAddress.getOrDefault(client.from(), 0), limits.maxPerAddress()))) {
      evict(client);
    }
  }

  private static boolean isNear(int count, int limit) {
    return count > limit * 3L / 4;
  }

  private void evict(Client spare) {
    remove(spare);
    spare.connection().execute(() -> spare.connection().fail(ExtensionNames.SPARE_EVICTED));
  }

  /** Sends the initial {@code INFO}. Must run on the client's event loop. */
  void sendInitialInfo(Client client) {
    sendInfo(client);
    client.connection().flush();
  }

  private void sendInfo(Client client) {
    client
        .connection()
        .write(
            greeting.frame(
                new Hello(
                    client.connection().id(),
                    client.from().getHostAddress(),
                    client.loginRequired(),
                    client.nonce(),
                    alternatives,
                    lameDuck)));
  }

  /** Advertises other servers ({@code host:port}) to current and future clients. */
  public void alternatives(List<String> addresses) {
    alternatives = List.copyOf(addresses);
    for (Client client : all) {
      client.connection().execute(() -> sendInfoUpdate(client));
    }
  }

  /**
   * Returns a task that sends an update if there has been one since this call. A client misses the
   * updates during its handshake. Over TLS, jnats distrusts the greeting, and waits for an update.
   */
  Runnable catchUp(Client client) {
    List<String> initial = alternatives;
    return () -> {
      if (lameDuck || !alternatives.equals(initial) || client.connection().isEncrypted()) {
        sendInfoUpdate(client);
      }
    };
  }

  /**
   * Only clients that declared protocol 1 in {@code CONNECT} accept {@code INFO} updates, and
   * nats.go fails to connect if one precedes the first {@code PONG}.
   */
  private void sendInfoUpdate(Client client) {
    if (client.connection().isHandshakeCompleted()
        && client.connection().options().protocol() >= 1) {
      sendInfo(client);
    }
  }

  /** Disconnects the clients that the current rules of {@code gate} no longer accept. */
  public void recheck(Gate gate) {
    for (Client client : all) {
      client.connection().execute(() -> recheck(client, gate));
    }
  }

  /** Skips a client that is still authenticating; it is checked when its login completes. */
  private static void recheck(Client client, Gate gate) {
    Identity identity = client.connection().identity();
    if (identity != null && !gate.mayStay(identity)) {
      client.connection().fail(REFUSAL);
    }
  }

  /** Announces lame duck mode, which asks clients to reconnect elsewhere. Closes no connection. */
  public void warnAll() {
    lameDuck = true;
    for (Client client : all) {
      client.connection().execute(() -> sendInfoUpdate(client));
    }
  }

  /**
   * Closes the connections evenly over {@code spread}. Blocks until then, or until all clients have
   * left.
   */
  public void dismissGradually(Duration spread) throws InterruptedException {
    List<Client> remaining = new ArrayList<>(all);
    long began = System.nanoTime();
    long pauseNanos = spread.toNanos() / Math.max(1, remaining.size());
    for (int i = 0; i < remaining.size() && !all.isEmpty(); i++) {
      Client client = remaining.get(i);
      client.connection().execute(client.connection()::closeAfterFlush);
      long rest = began + (i + 1) * pauseNanos - System.nanoTime();
      TimeUnit.NANOSECONDS.sleep(Math.max(0, rest));
    }
  }

  /**
   * Announces lame duck mode and closes all connections. Waits up to {@code atMost} for the
   * announcements to be sent.
   */
  public void dismissAll(Duration atMost) {
    lameDuck = true;
    var disconnects = new ArrayList<Future<?>>();
    for (Client client : all) {
      disconnects.add(client.connection().loop().submit(() -> dismiss(client)));
    }
    long deadline = System.nanoTime() + atMost.toNanos();
    for (Future<?> disconnect : disconnects) {
      disconnect.awaitUninterruptibly(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void dismiss(Client client) {
    sendInfoUpdate(client);
    client.connection().closeAfterFlush();
  }
}
