package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.protocol.FrameDecoder;
import io.holdfast.net.server.internal.protocol.FrameEncoder;
import io.holdfast.net.server.internal.protocol.FrameLimits;
import io.holdfast.net.server.internal.tls.ServerTls;
import io.holdfast.net.server.internal.tls.TlsGate;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds each client's pipeline (TLS, codec, authentication, session) and sends the initial {@code
 * INFO}. Thread-safe.
 */
public final class NatsPipeline extends ChannelInitializer<Channel> {
  /** The backlog above which consumers pause and the server stops reading from the client. */
  static final int HIGH_WATER_BYTES = 512 * 1024;

  private static final String SESSION = "session";
  private static final String TLS_GATE = "tls-gate";
  private static final int LOW_WATER_BYTES = 128 * 1024;
  private static final int MAX_PAYLOAD_BEFORE_CONNECT = 16 * 1024;

  /** Further rejected connections close at once, because each holds a file descriptor. */
  private static final int MAX_LINGERING = 32;

  private final ConnectionLimits limits;
  private final Router router;
  private final Clients clients;
  private final ConnectionEvents events;
  private final Gate gate;
  private final Supplier<@Nullable ServerTls> tls;
  private final LogLimit violations = LogLimit.oncePerSecond(System::nanoTime);
  private final Map<EventLoop, PauseDetector> pauses = new ConcurrentHashMap<>();
  private final AtomicInteger ids = new AtomicInteger();

  /**
   * Creates an initializer that authenticates with {@code gate} and publishes to {@code router}.
   *
   * @param tls supplies the current TLS context, or null for no TLS
   */
  public NatsPipeline(
      ConnectionLimits limits,
      Router router,
      Clients clients,
      ConnectionEvents events,
      Gate gate,
      Supplier<@Nullable ServerTls> tls) {
    this.limits = limits;
    this.router = router;
    this.clients = clients;
    this.events = events;
    this.gate = gate;
    this.tls = tls;
  }

  @Override
  protected void initChannel(Channel channel) {
    channel
        .config()
        .setWriteBufferWaterMark(new WriteBufferWaterMark(LOW_WATER_BYTES, HIGH_WATER_BYTES));
    int id = ids.incrementAndGet() & Integer.MAX_VALUE;
    var connection = new Connection(id, channel, limits.maxPendingBytes(), events::slowClient);
    AccessRules rules = gate.rules();
    InetAddress from = address(channel);
    Client client =
        new Client(connection, from, rules.requireLogin(), rules.takeNkeys() ? Nonce.next() : "");
    ServerTls encryption = tls.get();
    addFrames(channel.pipeline(), client, encryption);
    clients.add(client);
    connection.onSpare(spare -> clients.declareSpare(client, spare, limits));
    events.accepted(channel.pipeline(), SESSION);
    // Defer the first write, because the channel becomes active only after this method returns.
    connection.loop().execute(() -> begin(channel.pipeline(), client));
  }

  private void addFrames(ChannelPipeline pipeline, Client client, @Nullable ServerTls encryption) {
    Connection connection = client.connection();
    Duration timeout = gate.rules().timeout();
    if (encryption != null) {
      pipeline.addLast(TLS_GATE, new TlsGate(encryption, new TlsCallbacks(client, pipeline)));
      timeout = timeout.plus(encryption.options().timeout());
    }
    var frames =
        new FrameLimits(limits.maxControlLine(), limits.maxPayload(), MAX_PAYLOAD_BEFORE_CONNECT);
    pipeline.addLast("frames-in", new FrameDecoder(frames));
    pipeline.addLast("frames-out", new FrameEncoder());
    if (client.loginRequired()) {
      pipeline.addLast(
          "admission",
          new AuthenticationHandler(
              connection, gate, client.nonce(), client.from(), violations, timeout));
    } else {
      connection.identity(Identity.ANYONE);
    }
    pipeline.addLast(
        SESSION,
        new SessionHandler(
            connection,
            new ClientSession(
                connection, router, limits.maxSubscriptions(), clients.catchUp(client)),
            new KeepAlive(connection, limits.pingInterval()),
            violations,
            limits.writeDeadline(),
            pauses.computeIfAbsent(connection.loop(), NatsPipeline::detectPauses),
            () -> clients.remove(client)));
  }

  private static PauseDetector detectPauses(EventLoop loop) {
    var detector = new PauseDetector(System::nanoTime);
    long interval = PauseDetector.INTERVAL.toMillis();
    var _ = loop.scheduleWithFixedDelay(detector::tick, interval, interval, TimeUnit.MILLISECONDS);
    return detector;
  }

  private void begin(ChannelPipeline pipeline, Client client) {
    var tlsGate = (TlsGate) pipeline.get(TLS_GATE);
    if (!clients.makeRoom(client, limits)) {
      if (tlsGate == null) {
        clients.sendInitialInfo(client);
      }
      client.connection().fail("maximum connections exceeded");
      client.connection().flush();
      if (clients.count() - MAX_LINGERING > limits.maxConnections()) {
        client.connection().close();
      }
      return;
    }
    if (tlsGate == null) {
      clients.sendInitialInfo(client);
    } else {
      tlsGate.open(pipeline.context(tlsGate));
    }
  }

  private static InetAddress address(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress remote
        ? remote.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  /** Connects the {@link TlsGate} callbacks to one client. */
  private final class TlsCallbacks implements TlsGate.Connection {
    private final Client client;
    private final ChannelPipeline pipeline;

    TlsCallbacks(Client client, ChannelPipeline pipeline) {
      this.client = client;
      this.pipeline = pipeline;
    }

    @Override
    public void compute(Runnable step) {
      AuthenticationHandler login = pipeline.get(AuthenticationHandler.class);
      if (login != null) {
        login.awaitHandshake();
      }
      Connection connection = client.connection();
      Runnable unlessGone =
          () -> {
            if (!connection.isClosed()) {
              step.run();
            }
          };
      if (!gate.offerHandshake(client.from(), unlessGone)) {
        connection.logBusy(violations, "handshakes");
        // Past the TLS handler, which would wait for the step before it closes.
        var _ = pipeline.firstContext().close();
      }
    }

    @Override
    public void greet() {
      clients.sendInitialInfo(client);
    }

    @Override
    public void refuse(@Nullable String text) {
      if (text == null) {
        client.connection().close();
      } else {
        client.connection().fail(text);
      }
    }
  }
}
