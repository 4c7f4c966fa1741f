package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.net.remote.RemoteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport that replaces its jnats connection in two cases:
 *
 * <ul>
 *   <li>A server rejects the login, which closes a jnats connection permanently. This class retries
 *       with backoff, so applications survive a temporary misconfiguration.
 *   <li>Leadership moves and the client {@linkplain RemoteOptions#followsLeader follows the
 *       leader}. The old connection stays open until its pending replies have had time to arrive.
 * </ul>
 *
 * <p>Thread-safe. Only the thread that set {@code working} replaces the connection. Each {@link
 * MovableSubscription} then moves to the new one.
 */
public final class ReconnectingTransport implements Transport {
  private static final Logger log = LoggerFactory.getLogger(ReconnectingTransport.class);

  /** Spreads out reconnects, because all clients learn of a new leader at the same time. */
  private static final Duration LEADER_SWITCH_JITTER = Duration.ofSeconds(1);

  private final ConnectionSettings settings;
  private final ExecutorService threads;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Set<MovableSubscription> subscriptions = ConcurrentHashMap.newKeySet();
  private final Set<JnatsTransport> retired = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean working = new AtomicBoolean(true);
  private final AtomicBoolean leaderMayHaveChanged = new AtomicBoolean();
  private volatile JnatsTransport current;
  private volatile String refusal = "";
  private volatile boolean closed;

  private ReconnectingTransport(
      ConnectionSettings settings, JnatsTransport first, ExecutorService threads) {
    this.settings = settings;
    this.threads = threads;
    this.current = first;
    first.addListener(new EventForwarder(first));
  }

  /**
   * Connects to the servers in random order, allowing the connect timeout for each.
   *
   * @throws UnavailableException if no server is reachable
   * @throws UnauthorisedException if a server rejects the credentials and none accepts them
   */
  public static ReconnectingTransport connect(ConnectionSettings settings)
      throws InterruptedException {
    var order = new ArrayList<>(settings.options().urls());
    Collections.shuffle(order);
    ExecutorService threads = JnatsExecutor.cached(settings.options().connectionName() + "-nats");
    ReconnectingTransport transport = null;
    try {
      transport =
          new ReconnectingTransport(
              settings, JnatsTransport.connect(settings, order, threads), threads);
      transport.begin();
      return transport;
    } catch (InterruptedException | RuntimeException e) {
      if (transport != null) {
        transport.close();
      }
      throw e;
    } finally {
      if (transport == null) {
        threads.shutdownNow();
      }
    }
  }

  private void begin() throws InterruptedException {
    try {
      followLeader();
    } finally {
      working.set(false);
    }
    // Handle events that arrived during startup.
    workIfNeeded();
  }

  private void workIfNeeded() {
    if (hasWork() && working.compareAndSet(false, true)) {
      try {
        threads.execute(this::work);
      } catch (RejectedExecutionException none) {
        working.set(false);
        log.debug(
            "Cannot reconnect to {}: the client is closed or no thread is available", url(), none);
      }
    }
  }

  private boolean hasWork() {
    return !closed && (current.isClosed() || leaderMayHaveChanged.get());
  }

  private void work() {
    var backoff =
        new Backoff(
            settings.options().firstBackoff(),
            settings.options().longestBackoff(),
            ThreadLocalRandom.current());
    try {
      while (hasWork()) {
        if (current.isClosed()) {
          Thread.sleep(backoff.next().toMillis());
          reconnect();
        } else {
          Thread.sleep(ThreadLocalRandom.current().nextLong(LEADER_SWITCH_JITTER.toMillis()));
          followLeader();
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } finally {
      working.set(false);
    }
    workIfNeeded();
  }

  private void reconnect() throws InterruptedException {
    try {
      List<ServerUrl> order = servers();
      Collections.shuffle(order);
      switchTo(connect(order));
      refusal = "";
      leaderMayHaveChanged.set(settings.options().followsLeader());
    } catch (RuntimeException e) {
      // Any failure may be temporary, and only this loop retries.
      logFailure(e);
    }
  }

  /** Returns the configured servers and those advertised by the current one. */
  private List<ServerUrl> servers() {
    var all = new ArrayList<>(settings.servers());
    for (String address : current.advertisedServers()) {
      ServerUrl advertised = all.get(0).sibling(address);
      if (all.stream().noneMatch(advertised::isSameServer)) {
        all.add(advertised);
      }
    }
    return all;
  }

  private JnatsTransport connect(List<ServerUrl> order) throws InterruptedException {
    return JnatsTransport.connect(settings, order.stream().map(ServerUrl::text).toList(), threads);
  }

  private void logFailure(RuntimeException failure) {
    String words = String.valueOf(failure.getMessage());
    if (!words.equals(refusal)) {
      log.warn("Cannot reconnect, will keep retrying: {}", words);
      refusal = words;
    }
  }

  /** Tries once to move to the leader. The next leader change triggers another attempt. */
  private void followLeader() throws InterruptedException {
    leaderMayHaveChanged.set(false);
    String address = settings.options().followsLeader() ? current.leader() : "";
    if (address.isEmpty()) {
      return;
    }
    try {
      ServerUrl leader = settings.servers().get(0).sibling(address);
      if (!settings.options().prefersLeader()
          && settings.servers().stream().noneMatch(leader::isSameServer)) {
        // An address that the user did not list may be unreachable from here, or belong to another
        // server.
        return;
      }
      if (current.isConnectedTo(leader)) {
        // The leader's advertised address points to this follower, so the leader is unreachable.
        return;
      }
      List<ServerUrl> order = servers();
      order.removeIf(leader::isSameServer);
      order.add(0, leader);
      JnatsTransport candidate = connect(order);
      if (candidate.isConnectedTo(leader)) {
        log.info("Switching to the leader at {}", address);
        JnatsTransport old = current;
        switchTo(candidate);
        retire(old);
        // Leadership may have moved again before the listener was registered.
        leaderMayHaveChanged.set(true);
      } else {
        candidate.closeQuietly();
      }
    } catch (RuntimeException e) {
      log.debug("Cannot connect to the leader at {}", address, e);
    }
  }

  private void switchTo(JnatsTransport next) {
    next.addListener(new EventForwarder(next));
    current = next;
    if (closed) {
      next.close();
    }
    subscriptions.forEach(MovableSubscription::resubscribe);
    listeners.forEach(Listener::reconnected);
  }

  /** Closes the old connection after the request timeout, so that pending replies still arrive. */
  private void retire(JnatsTransport old) {
    retired.add(old);
    try {
      threads.execute(() -> closeLater(old));
    } catch (RejectedExecutionException none) {
      old.closeQuietly();
    }
  }

  private void closeLater(JnatsTransport old) {
    try {
      Thread.sleep(settings.options().requestTimeout().toMillis());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } finally {
      old.closeQuietly();
      retired.remove(old);
    }
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    return current.request(message);
  }

  @Override
  public void publish(String subject) {
    current.publish(subject);
  }

  @Override
  public Subscription subscribe(String subject, Consumer<Incoming> receiver) {
    if (closed) {
      throw new UnavailableException("the connection to " + url() + " is closed");
    }
    var subscription = new MovableSubscription(() -> current, subject, receiver);
    subscriptions.add(subscription);
    subscription.resubscribe();
    return () -> {
      subscriptions.remove(subscription);
      subscription.close();
    };
  }

  @Override
  public String inbox() {
    return current.inbox();
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void checkServer() {
    current.checkServer();
  }

  @Override
  public boolean connected() {
    boolean connected = current.connected();
    if (!connected) {
      // An earlier reconnect may have failed to get a thread.
      workIfNeeded();
    }
    return connected;
  }

  @Override
  public String disconnectReason() {
    String detail = refusal;
    return detail.isEmpty() ? current.disconnectReason() : detail;
  }

  @Override
  public long maxPayload() {
    return current.maxPayload();
  }

  @Override
  public String serverVersion() {
    return current.serverVersion();
  }

  @Override
  public ServerKind serverKind() {
    return current.serverKind();
  }

  @Override
  public String url() {
    return current.url();
  }

  @Override
  public void close() {
    closed = true;
    current.close();
    retired.forEach(JnatsTransport::close);
    threads.shutdownNow();
  }

  /** Forwards the events of one connection. Reconnects count only while it is the current one. */
  private final class EventForwarder implements Listener {
    private final JnatsTransport of;

    EventForwarder(JnatsTransport of) {
      this.of = of;
    }

    @Override
    public void reconnected() {
      if (of == current) {
        listeners.forEach(Listener::reconnected);
        serversDiscovered();
      }
    }

    @Override
    public void serverError(String text) {
      listeners.forEach(listener -> listener.serverError(text));
    }

    @Override
    public void serversDiscovered() {
      if (settings.options().followsLeader() && of == current) {
        leaderMayHaveChanged.set(true);
        workIfNeeded();
      }
    }

    @Override
    public void ended() {
      workIfNeeded();
    }
  }
}
