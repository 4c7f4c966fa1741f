package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.internal.time.Backoff;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Maintains two connections to a peer: one for urgent requests (see {@link RequestPriority}) and
 * one for bulk data, so that large entries cannot delay heartbeats and cause an election. A third
 * carries client messages between the servers.
 *
 * <p>The bulk connection opens first, and the urgent one uses the same address. Losing the urgent
 * connection closes both, unless a transfer that is still moving may have crowded it out. The bulk
 * connection can reconnect alone.
 *
 * <p>Any thread may send or check the connection. Other state is confined to one event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // scheduled tasks run unless the loop is closed
final class OutboundPeer implements OutboundConnection.Owner, PeerLocator.Dialler {
  private static final Log logger = Log.of(OutboundPeer.class);

  /** The last logged connection state, which suppresses repeated messages. */
  private enum State {
    NEW,
    CONNECTED,
    DISCONNECTED
  }

  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);

  /** With jitter, attempts are at most one second apart. */
  private static final Duration MAX_BACKOFF = Duration.ofMillis(666);

  private final Endpoint peer;
  private final LinkOptions options;
  private final EventLoop loop;
  private final Bootstrap bootstrap;
  private final Executor callbacks;
  private final PeerLocator locator;

  /** Admits the one stall a minute that deserves no warning. */
  private final LogLimit excusedStalls = LogLimit.oncePerMinute(System::nanoTime);

  private final LogLimit stallWarnings = LogLimit.oncePerMinute(System::nanoTime);

  /** Null between connection attempts. */
  private volatile @Nullable OutboundConnection bulk;

  private volatile @Nullable OutboundConnection urgent;

  /** Opened on demand for client messages. Its failure does not affect the other two. */
  private volatile @Nullable OutboundConnection messages;

  private boolean closed;
  private boolean bulkConnected;
  private boolean bulkStalled;
  private boolean messagesStalled;
  private boolean pausing;
  private Backoff backoff = newBackoff();
  private State state = State.NEW;
  private String lastError = "";

  OutboundPeer(
      Endpoint peer, LinkOptions options, EventLoop loop, Bootstrap template, Executor callbacks) {
    this.peer = peer;
    this.options = options;
    this.loop = loop;
    this.callbacks = callbacks;
    this.bootstrap =
        template
            .clone(loop)
            .option(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.connectTimeout().toMillis());
    this.locator = new PeerLocator(peer, options, loop, bootstrap, callbacks, this);
  }

  /** Returns whether the peer is connected, and starts connecting if not. */
  boolean isConnected() {
    OutboundConnection last = urgent;
    if (last != null && last.isReady()) {
      return true;
    }
    loop.execute(this::connect);
    return false;
  }

  void send(Message request, InvokeCallback callback, Duration timeout) throws RemotingException {
    boolean forServer = RequestPriority.isServerMessage(request);
    OutboundConnection chosen = forServer ? messages : RequestPriority.of(request) ? urgent : bulk;
    if (chosen == null || !chosen.isReady()) {
      loop.execute(forServer ? this::connectMessages : this::connect);
      throw new RemotingException("no connection to " + options.nameOf(peer) + " at this moment");
    }
    chosen.send(request, callback, timeout);
  }

  /** Closes both connections. The next request reconnects. */
  void disconnect() {
    loop.execute(this::drop);
  }

  void close() {
    loop.execute(() -> {
      closed = true;
      drop();
      close(messages);
    });
  }

  private void connectMessages() {
    OutboundConnection known = urgent;
    if (!closed && messages == null && known != null && known.isReady()) {
      var third = new OutboundConnection(peer, known.address(), options, callbacks, this);
      if (messagesStalled) {
        third.allowMtuProbing();
      }
      messages = third;
      third.open(bootstrap);
    }
  }

  private void drop() {
    close(urgent);
    close(bulk);
  }

  private static void close(@Nullable OutboundConnection connection) {
    if (connection != null) {
      connection.close();
    }
  }

  private void connect() {
    if (pausing) {
      return;
    }
    OutboundConnection first = bulk;
    if (needsAddress()) {
      locator.search();
    } else if (!closed && urgent == null && first != null && first.isReady()) {
      connectUrgent(first.address());
    }
  }

  private void connectUrgent(InetSocketAddress address) {
    var second = new OutboundConnection(peer, address, options, callbacks, this);
    urgent = second;
    second.open(bootstrap);
  }

  @Override
  public boolean needsAddress() {
    return !closed && bulk == null && !isRemoved();
  }

  @Override
  public void notFound(String reason) {
    logDisconnect(reason);
    scheduleReconnect();
  }

  @Override
  public void found(InetSocketAddress address) {
    var first = new OutboundConnection(peer, address, options, callbacks, this);
    if (bulkStalled && urgent != null) {
      // Heartbeats still pass, so its predecessor may have lost only large packets.
      first.allowMtuProbing();
    }
    bulk = first;
    bulkConnected = false;
    first.open(bootstrap);
  }

  /** Returns whether the peer has left the cluster, so that reconnecting should stop. */
  private boolean isRemoved() {
    return options.refusal().apply(peer) != null;
  }

  @Override
  public void handshakeCompleted(OutboundConnection which) {
    if (which == messages) {
      return;
    }
    locator.connectedAt(which.address());
    bulkConnected |= which == bulk;
    if (which != bulk) {
      reached();
    } else if (urgent == null) {
      connectUrgent(which.address());
    } else {
      backoff = newBackoff();
      logger.info(
          "Restored the replication connection from {} to {}",
          options.ownName(),
          options.nameOf(peer));
    }
  }

  private void reached() {
    backoff = newBackoff();
    lastError = "";
    state = State.CONNECTED;
    logger.info("Connected from {} to {}", options.ownName(), options.nameOf(peer));
  }

  @Override
  public void ended(OutboundConnection which, String reason, boolean rejected) {
    if (which == messages) {
      messages = null;
      messagesStalled = which.hasStalled();
      return;
    }
    if (rejected) {
      logError(reason);
      if (which.wasRefused()) {
        locator.refusedAt(which.address());
      }
    } else if (!closed && (which == urgent || urgent == null)) {
      logDisconnect(reason);
    }
    if (which == urgent) {
      urgent = null;
      excusedStalls.reset();
      OutboundConnection other = bulk;
      if (!rejected && other != null && other.isTransferring()) {
        scheduleReconnect();
      } else {
        close(other);
      }
    } else {
      bulk = null;
      bulkStalled = which.hasStalled();
      if (bulkStalled) {
        logStall(reason);
      }
      if (!bulkConnected) {
        // Heartbeats alone would sustain a leader that cannot replicate.
        close(urgent);
      }
      scheduleReconnect();
    }
  }

  private void logStall(String reason) {
    OutboundConnection heartbeats = urgent;
    if (heartbeats != null
        && heartbeats.isReady()
        && !excusedStalls.tryAcquire()
        && stallWarnings.tryAcquire()) {
      logger.warn(
          "Replication from {} to {} keeps failing while heartbeats pass: {}. A node may have been"
              + " paused, as by CPU throttling or swapping. Otherwise the network may drop large"
              + " packets: check the MTU between the nodes, and set net.ipv4.tcp_mtu_probing=1",
          options.ownName(),
          options.nameOf(peer),
          reason);
    }
  }

  private void logDisconnect(String reason) {
    if (state == State.NEW) {
      logger.info(
          "No connection from {} to {} yet: {}; still trying",
          options.ownName(),
          options.nameOf(peer),
          reason);
    } else if (state == State.CONNECTED) {
      logger.warn(
          "Lost the connection from {} to {}: {}; reconnecting",
          options.ownName(),
          options.nameOf(peer),
          reason);
    }
    state = State.DISCONNECTED;
  }

  /** Logs an error that needs operator action, unless it repeats the last one. */
  private void logError(String reason) {
    if (!reason.equals(lastError)) {
      lastError = reason;
      logger.error(
          "No connection from {} to {}: {}", options.ownName(), options.nameOf(peer), reason);
    }
    state = State.DISCONNECTED;
  }

  /** Schedules a reconnect with backoff, unless closed or one is scheduled. */
  private void scheduleReconnect() {
    if (closed || pausing) {
      return;
    }
    pausing = true;
    loop.schedule(
        () -> {
          pausing = false;
          connect();
        },
        backoff.next().toNanos(),
        TimeUnit.NANOSECONDS);
  }

  private static Backoff newBackoff() {
    return new Backoff(INITIAL_BACKOFF, MAX_BACKOFF, new Random());
  }
}
