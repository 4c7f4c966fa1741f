package io.holdfast.net.server.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.connection.AcceptedChannels;
import io.holdfast.net.server.internal.connection.Clients;
import io.holdfast.net.server.internal.connection.ConnectionLimits;
import io.holdfast.net.server.internal.connection.DescriptorBudget;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.net.server.internal.connection.NatsPipeline;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.JetStream;
import io.holdfast.net.server.internal.tls.ServerTls;
import io.holdfast.net.tls.TlsOptions;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves a store over the NATS protocol. Supports the JetStream API for key/value buckets, and
 * publish, subscribe and request between the clients of this node. Thread-safe.
 *
 * <p>The server does not own the store. Close the server first, then the store.
 */
public final class NatsServer implements AutoCloseable {
  private static final Log log = Log.of(NatsServer.class);
  private static final long CLOSE_SECONDS = 2;
  private static final long DRAIN_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int BACKLOG = 1024;

  private final ServerOptions options;
  private final EventLoopGroup loops;
  private final AcceptedChannels accepted;
  private final Channel listener;
  private final ServerInfoProvider serverInfo;
  private final Clients clients;
  private final Gate gate;
  private final ReloadableTls tls;
  private final JetStream jetStream;
  private final ServerListener events;
  private final AtomicBoolean closed = new AtomicBoolean();

  private NatsServer(
      ServerOptions options,
      EventLoopGroup loops,
      AcceptedChannels accepted,
      Channel listener,
      ServerInfoProvider serverInfo,
      Clients clients,
      Gate gate,
      ReloadableTls tls,
      JetStream jetStream,
      ServerListener events) {
    this.options = options;
    this.loops = loops;
    this.accepted = accepted;
    this.listener = listener;
    this.serverInfo = serverInfo;
    this.clients = clients;
    this.gate = gate;
    this.tls = tls;
    this.jetStream = jetStream;
    this.events = events;
  }

  /**
   * Starts a standalone server.
   *
   * @param options the server settings
   * @param store the store to serve, which must outlive the server
   * @param extensions additional services, consulted in order before the JetStream API
   * @return the running server
   * @throws InvalidArgumentException if the host is unknown, a TLS file is invalid, or a
   *     non-loopback host lacks authentication or TLS and {@link ServerOptions#insecure} is not set
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static NatsServer start(
      ServerOptions options, LocalStore store, RequestService... extensions) {
    return start(options, store, () -> 1, extensions);
  }

  /**
   * Starts a server for one node of a cluster.
   *
   * @param options the server settings
   * @param store the store to serve, which must outlive the server
   * @param clusterSize supplies the current member count, which limits the replicas of a bucket;
   *     must not block
   * @param extensions additional services, consulted in order before the JetStream API
   * @return the running server
   * @throws InvalidArgumentException as for {@link #start(ServerOptions, LocalStore,
   *     RequestService...)}
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static NatsServer start(
      ServerOptions options,
      LocalStore store,
      IntSupplier clusterSize,
      RequestService... extensions) {
    return start(options, store, clusterSize, null, List.of(extensions));
  }

  /**
   * Starts a server that forms one NATS cluster with those that {@code link} reaches, unless it is
   * null.
   */
  public static NatsServer start(
      ServerOptions options,
      LocalStore store,
      IntSupplier clusterSize,
      @Nullable ClusterLink link,
      List<RequestService> extensions) {
    ListenAddress listen = listenAddress(options);
    var tls = new ReloadableTls(options.tls());
    boolean epoll = Epoll.isAvailable();
    var loops =
        eventLoops(options.ioThreads(), new DefaultThreadFactory("holdfast-net", true), epoll);
    var router = new Router();
    for (RequestService extension : extensions) {
      router.register(extension);
    }
    var gate = new Gate(options.access());
    var jetStream =
        JetStream.start(
            store,
            router,
            loops,
            () -> Math.max(options.maxReplicas(), clusterSize.getAsInt()),
            options.consumers(),
            link == null ? null : gate.share(link, loops.next()),
            options.clusterName());
    jetStream.services().forEach(router::register);
    ServerListener events =
        options.meters() == null ? ServerListener.NONE : new ServerMeters(options.meters());
    var serverInfo = new ServerInfoProvider(serverId(), options, link != null);
    var clients = new Clients(serverInfo);
    var pipeline = new NatsPipeline(limitsOf(options), router, clients, events, gate, tls::current);
    var accepted = new AcceptedChannels(loops.next());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .handler(accepted)
            .childHandler(pipeline)
            .bind(listen.socket())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      gate.close();
      jetStream.close();
      shutDown(loops);
      throw listen.refusal(bound.cause());
    }
    var address = (InetSocketAddress) bound.channel().localAddress();
    log.info("Serving NATS clients on {}:{}", options.host(), address.getPort());
    ServerTls encryption = tls.current();
    if (encryption != null) {
      log.info("TLS for clients uses {}", encryption.implementation());
    }
    events.opened(
        new ServerListener.Counts(clients::count, router::subscriptions, jetStream::consumers));
    serverInfo.boundTo(address);
    return new NatsServer(
        options,
        loops,
        accepted,
        bound.channel(),
        serverInfo,
        clients,
        gate,
        tls,
        jetStream,
        events);
  }

  /**
   * Resolves the address that {@link #start} would bind.
   *
   * @param options the server settings
   * @return the address
   * @throws InvalidArgumentException if the host is unknown, or a non-loopback host lacks
   *     authentication or TLS and {@link ServerOptions#insecure} is not set
   */
  public static ListenAddress listenAddress(ServerOptions options) {
    return new ListenAddress(
        "", options.host(), new InetSocketAddress(resolve(options), options.port()));
  }

  /** {@return the bound address, including the actual port} */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** {@return the number of connected clients} */
  public int connections() {
    return clients.count();
  }

  /** {@return by user, the number of clients that logged in with a previous password} */
  public Map<String, Long> previousPasswords() {
    return clients.withPreviousPassword(gate.rules());
  }

  /**
   * Replaces the access rules and reloads the TLS files. Disconnects clients whose credentials or
   * permissions have changed. If this method throws, nothing changes.
   *
   * @param access the new access rules
   * @param encryption the TLS settings, or null if the server has no TLS
   * @throws InvalidArgumentException if a file is invalid, the TLS mode differs from the one at
   *     startup, or a non-loopback host would lose authentication
   */
  public synchronized void reload(AccessRules access, @Nullable TlsOptions encryption) {
    requireSecure(address().getAddress(), options, access, encryption);
    ServerTls before = tls.current();
    tls.reload(encryption);
    ServerTls now = tls.current();
    if (before != null && now != null && !now.implementation().equals(before.implementation())) {
      log.info("TLS for clients uses {}", now.implementation());
    }
    gate.rules(access);
    clients.recheck(gate);
  }

  /**
   * Advertises failover addresses to current and future clients.
   *
   * @param addresses the servers of the cluster, as {@code host:port}
   */
  public void advertise(List<String> addresses) {
    clients.alternatives(addresses);
  }

  /** Updates the replica states in stream info, and the cluster ID in the greeting. */
  public void clusterStatus(ClusterStatus status) {
    jetStream.clusterStatus(status);
    if (!status.cluster().isEmpty()) {
      serverInfo.joined(status.cluster());
    }
  }

  /**
   * Disconnects clients gracefully and blocks until done. Stops accepting connections, announces
   * lame duck mode, and then closes the remaining connections one by one. Call {@link #close}
   * afterwards.
   *
   * @param grace how long clients have to disconnect on their own
   * @param spread the period over which the remaining connections are closed
   * @throws InterruptedException if interrupted while waiting
   */
  public void drain(Duration grace, Duration spread) throws InterruptedException {
    log.info(
        "Draining {} clients: waiting {} for them to disconnect, then closing the "
            + "remaining connections over {}",
        clients.count(),
        DurationText.display(grace),
        DurationText.display(spread));
    listener.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    clients.warnAll();
    long end = System.nanoTime() + grace.toNanos();
    while (clients.count() > 0 && System.nanoTime() < end) {
      long left = Math.max(0, end - System.nanoTime());
      TimeUnit.NANOSECONDS.sleep(Math.min(left, DRAIN_POLL_NANOS));
    }
    clients.dismissGradually(spread);
  }

  /**
   * Stops accepting connections, announces lame duck mode and closes all connections. Takes at most
   * a few seconds. Idempotent.
   */
  @Override
  public void close() {
    close(true);
  }

  /** Stops the server without notifying clients, as if the process had been killed. */
  public void abort() {
    close(false);
  }

  private void close(boolean orderly) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    log.info("Stopped accepting connections; disconnecting {} clients", clients.count());
    listener.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    if (orderly) {
      jetStream.handOver();
    }
    jetStream.close();
    if (orderly) {
      clients.dismissAll(Duration.ofSeconds(CLOSE_SECONDS));
    }
    accepted.closeAll().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    shutDown(loops);
    gate.close();
    events.closed();
  }

  private static void shutDown(EventLoopGroup loops) {
    loops
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
  }

  private static InetAddress resolve(ServerOptions options) {
    InetAddress host;
    try {
      host = InetAddress.getByName(options.host());
    } catch (UnknownHostException e) {
      throw new InvalidArgumentException(
          "host '" + options.host() + "' is unknown; use a name or address of this machine", e);
    }
    requireSecure(host, options, options.access(), options.tls());
    return host;
  }

  private static void requireSecure(
      InetAddress host, ServerOptions options, AccessRules access, @Nullable TlsOptions tls) {
    String missing = missing(access, tls);
    if (!host.isLoopbackAddress() && !options.insecure() && !missing.isEmpty()) {
      throw new InvalidArgumentException(
          "host '"
              + options.host()
              + "' can be reached from other machines, but connections are not "
              + missing
              + "; configure users and TLS, listen on 127.0.0.1, or allow it with "
              + "--insecure (or the builder's insecure option) if the network is trusted");
    }
  }

  private static String missing(AccessRules access, @Nullable TlsOptions tls) {
    boolean encrypted = tls != null && tls.start() != TlsOptions.Start.OFFERED;
    if (access.requireLogin()) {
      return encrypted ? "" : "encrypted";
    }
    return encrypted ? "authenticated" : "authenticated or encrypted";
  }

  private static String serverId() {
    var random = new byte[28];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().withUpperCase().formatHex(random);
  }

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  private static EventLoopGroup eventLoops(int count, DefaultThreadFactory threads, boolean epoll) {
    // With '?:', javac would record the common superclass, which Netty 4.1 lacks.
    if (epoll) {
      return new EpollEventLoopGroup(count, threads);
    }
    return new NioEventLoopGroup(count, threads);
  }

  private static ConnectionLimits limitsOf(ServerOptions options) {
    return new ConnectionLimits(
        options.maxPayload(),
        options.maxControlLine(),
        DescriptorBudget.connections(options.maxConnections()),
        options.maxPerAddress(),
        options.maxSubscriptions(),
        options.maxPendingBytes(),
        options.writeDeadline(),
        options.pingInterval());
  }
}
