package io.holdfast.net.remote;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.Backoff;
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
 * A transport that replaces its jnats connection in two cases: <ul> <li>A server rejects the login, which closes a jnats connection permanently. This class retries with backoff, so applications survive a temporary misconfiguration. <li>Leadership moves and the client {@linkplain RemoteOptions#prefersLeader prefers the leader}. The old connection stays open until its pending replies have had time to arrive. </ul> <p>Thread-safe. Only the thread that set {@code working} replaces the connection. Each {@link Listening} then moves to the new one.
 */
final class LastingLink implements Link {
  private static final Logger log = LoggerFactory.getLogger(LastingLink.class);

  /**
 * Spreads out reconnects, because all clients learn of a new leader at the same time.
 */
  private static final Duration MOVING_SPREAD = Duration.ofSeconds(1);

  private final ConnectionSettings settings;
  private final ExecutorService threads;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Set<Listening> subscriptions = ConcurrentHashMap.newKeySet();
  private final Set<JnatsLink> left = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean working = new AtomicBoolean(true);
  private final AtomicBoolean leaderMayHaveChanged = new AtomicBoolean();
  private volatile JnatsLink newest;
  private volatile String refusal = "";
  private volatile boolean closed;

  private LastingLink(ConnectionSettings settings, JnatsLink first, ExecutorService threads) {
    this.settings = settings;
    this.threads = threads;
    this.newest = first;
    first.listen(new Follower(first));
  }

  /**
 * Connects to the servers in random order, allowing the connect timeout for each.
 * @throws UnavailableException if no server is reachable
 * @throws UnauthorisedException if a server rejects the credentials and none accepts them
 */
  static LastingLink connect(ConnectionSettings settings) throws InterruptedException {
    var order = new ArrayList<>(settings.options().urls());
    Collections.shuffle(order);
    ExecutorService threads = LibraryThreads.many(settings.options().connectionName() + "-nats");
    LastingLink link = null;
    try {
      link = new LastingLink(settings, JnatsLink.connect(settings, order, threads), threads);
      link.begin();
      return link;
    } catch (InterruptedException | RuntimeException e) {
      if (link != null) {
        link.close();
      }
      throw e;
    } finally {
      if (link == null) {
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
        log.debug("Cannot reconnect to {}: the client is closed or no thread is available", url(), none);
      }
    }
  }

  private boolean hasWork() {
    return !closed && (newest.hasEnded() || leaderMayHaveChanged.get());
  }

  private void work() {
    var pauses =
        new Backoff(settings.options().firstBackoff(), settings.options().longestBackoff(), ThreadLocalRandom.current());
    try {
      while (hasWork()) {
        if (newest.hasEnded()) {
          Thread.sleep(pauses.next().toMillis());
          renew();
        } else {
          Thread.sleep(ThreadLocalRandom.current().nextLong(MOVING_SPREAD.toMillis()));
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

  private void renew() throws InterruptedException {
    try {
      List<ServerUrl> order = servers();
      Collections.shuffle(order);
      use(connect(order));
      refusal = "";
      leaderMayHaveChanged.set(settings.options().prefersLeader());
    } catch (RuntimeException e) {
      // Any failure may be temporary, and only this loop retries.
      told(e);
    }
  }

  /**
 * Returns the configured servers and those advertised by the current one.
 */
  private List<ServerUrl> servers() {
    var all = new ArrayList<>(settings.servers());
    for (String address : newest.toldOf()) {
      ServerUrl told = all.get(0).sibling(address);
      if (all.stream().noneMatch(told::isSameServer)) {
        all.add(told);
      }
    }
    return all;
  }

  private JnatsLink connect(List<ServerUrl> order) throws InterruptedException {
    return JnatsLink.connect(settings, order.stream().map(ServerUrl::text).toList(), threads);
  }

  private void told(RuntimeException failure) {
    String words = String.valueOf(failure.getMessage());
    if (!words.equals(refusal)) {
      log.warn("Cannot reconnect, will keep retrying: {}", words);
      refusal = words;
    }
  }

  /**
 * Tries once to move to the leader. The next leader change triggers another attempt.
 */
  private void followLeader() throws InterruptedException {
    leaderMayHaveChanged.set(false);
    String address = settings.options().prefersLeader() ? newest.leader() : "";
    if (address.isEmpty()) {
      return;
    }
    try {
      ServerUrl leader = settings.servers().get(0).sibling(address);
      if (newest.leadsTo(leader)) {
        // The leader's advertised address points to this follower, so the leader is unreachable.
        return;
      }
      List<ServerUrl> order = servers();
      order.removeIf(leader::isSameServer);
      order.add(0, leader);
      JnatsLink there = connect(order);
      if (there.leadsTo(leader)) {
        log.info("Switching to the leader at {}", address);
        JnatsLink old = newest;
        use(there);
        leave(old);
        // Leadership may have moved again before the listener was registered.
        leaderMayHaveChanged.set(true);
      } else {
        there.leave();
      }
    } catch (RuntimeException e) {
      log.debug("Cannot connect to the leader at {}", address, e);
    }
  }

  private void use(JnatsLink next) {
    next.listen(new Follower(next));
    newest = next;
    if (closed) {
      next.close();
    }
    subscriptions.forEach(Listening::follow);
    listeners.forEach(Listener::reconnected);
  }

  /**
 * Closes the old connection after the request timeout, so that pending replies still arrive.
 */
  private void leave(JnatsLink old) {
    left.add(old);
    try {
      threads.execute(() -> closeLater(old));
    } catch (RejectedExecutionException none) {
      old.leave();
    }
  }

  private void closeLater(JnatsLink old) {
    try {
      Thread.sleep(settings.options().requestTimeout().toMillis());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } finally {
      old.leave();
      left.remove(old);
    }
  }

  @Override
  public CompletionStage<Incoming> request(Outgoing message) {
    return newest.request(message);
  }

  @Override
  public void publish(String subject) {
    newest.publish(subject);
  }

  @Override
  public Subscription subscribe(String subject, Consumer<Incoming> receiver) {
    if (closed) {
      throw new UnavailableException("the connection to " + url() + " is closed");
    }
    var listening = new Listening(() -> newest, subject, receiver);
    subscriptions.add(listening);
    listening.follow();
    return () -> {
      subscriptions.remove(listening);
      listening.close();
    };
  }

  @Override
  public String inbox() {
    return newest.inbox();
  }

  @Override
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  @Override
  public void checkServer() {
    newest.checkServer();
  }

  @Override
  public boolean connected() {
    boolean connected = newest.connected();
    if (!connected) {
      // An earlier reconnect may have failed to get a thread.
      workIfNeeded();
    }
    return connected;
  }

  @Override
  public String absence() {
    String told = refusal;
    return told.isEmpty() ? newest.absence() : told;
  }

  @Override
  public long maxPayload() {
    return newest.maxPayload();
  }

  @Override
  public String serverVersion() {
    return newest.serverVersion();
  }

  @Override
  public String url() {
    return newest.url();
  }

  @Override
  public void close() {
    closed = true;
    newest.close();
    left.forEach(JnatsLink::close);
    threads.shutdownNow();
  }

  /**
 * Forwards the events of one connection. Reconnects count only while it is the current one.
 */
  private final class Follower implements Listener {
    private final JnatsLink of;

    Follower(JnatsLink of) {
      this.of = of;
    }

    @Override
    public void reconnected() {
      if (of == newest) {
        listeners.forEach(Listener::reconnected);
        toldOfNodes();
      }
    }

    @Override
    public void refused(String text) {
      listeners.forEach(listener -> listener.refused(text));
    }

    @Override
    public void toldOfNodes() {
      if (settings.options().prefersLeader() && of == newest) {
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
