package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.LogLimit;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The TCP peer transport. Each node opens its own connections for its requests and receives
 * responses on them; see {@link OutboundPeer}. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the channel
public final class NettyLink implements PeerLink {
  /** More than one, so that encoding a large entry for one peer does not delay all heartbeats. */
  private static final int LOOPS = 2;

  /**
   * Exceeds JRaft's replication window, because a rejected request forces all later ones to be
   * resent.
   */
  private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(32 << 20, 128 << 20);

  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);
  private static final long LOOKUP_TIMEOUT_SECONDS = 5;

  private final LinkOptions options;
  private final EventLoopGroup loops;
  private final ExecutorService threads;
  private final ChannelGroup inbound;
  private final Bootstrap outbound;
  private final Map<Endpoint, OutboundPeer> peers = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** By peer and reason. A rejected peer retries every second. */
  private final LogLimit.PerKey refusals =
      new LogLimit.PerKey(() -> LogLimit.oncePerMinute(System::nanoTime));

  private final Channel listening;

  private volatile @Nullable PeerRequests requests;

  private NettyLink(LinkOptions options) {
    boolean epoll = Epoll.isAvailable();
    String name = "holdfast-peers-" + options.self().getIp();
    this.options = options;
    this.loops = eventLoops(LOOPS, new DefaultThreadFactory(name, true), epoll);
    this.threads = Executors.newCachedThreadPool(new DefaultThreadFactory(name + "-work", true));
    this.inbound = new DefaultChannelGroup(loops.next());
    this.outbound =
        new Bootstrap()
            .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT);
    this.listening = listen(epoll);
  }

  /**
   * Starts listening. Requests are rejected until {@link #serve} is called.
   *
   * @throws UnavailableException if the address cannot be bound
   */
  public static NettyLink open(LinkOptions options) {
    return new NettyLink(options);
  }

  private Channel listen(boolean epoll) {
    var listener =
        new ServerBootstrap()
            .group(loops)
            .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    inbound.add(made);
                    LinkSecurity security = options.security();
                    if (security != null) {
                      made.pipeline().addLast(security.tls().accepting(made.alloc()));
                    }
                    FrameCodec.addTo(made.pipeline(), options.mostFrameBytes());
                    made.pipeline()
                        .addLast(new InboundPeer(options, () -> requests, threads, refusals));
                  }
                });
    var bound = listener.bind(options.listen()).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      shutDown();
      throw new UnavailableException(
          "cannot listen for peers at "
              + options.listen()
              + ": "
              + bound.cause().getMessage()
              + "; stop the process that uses the port, or choose another one",
          bound.cause());
    }
    return bound.channel();
  }

  /** Returns the bound address. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.localAddress();
  }

  /**
   * Asks the node at {@code address} without a handshake; see {@link Belonging#answer}. Completes
   * within seconds, with an empty string if there is no response.
   */
  public CompletableFuture<String> inquire(InetSocketAddress address, String question) {
    // Netty would resolve the name on an event loop.
    return CompletableFuture.supplyAsync(
            () -> new InetSocketAddress(address.getHostString(), address.getPort()), threads)
        .completeOnTimeout(
            InetSocketAddress.createUnresolved(address.getHostString(), address.getPort()),
            LOOKUP_TIMEOUT_SECONDS,
            TimeUnit.SECONDS)
        .thenCompose(found ->
            found.isUnresolved()
                ? CompletableFuture.completedFuture("")
                : Inquiry.send(outbound.clone(loops.next()), options, found, question));
  }

  @Override
  public void serve(PeerRequests handler) {
    requests = handler;
  }

  @Override
  public boolean isConnected(Endpoint peer) {
    OutboundPeer outboundPeer = outboundPeer(peer);
    return outboundPeer != null && outboundPeer.isConnected();
  }

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    OutboundPeer outboundPeer = outboundPeer(peer);
    if (outboundPeer == null) {
      throw new RemotingException("the peer transport is closing");
    }
    try {
      outboundPeer.send(request, callback, timeout);
    } catch (RejectedExecutionException closing) {
      throw new RemotingException("the peer transport is closed", closing);
    }
  }

  private @Nullable OutboundPeer outboundPeer(Endpoint peer) {
    if (closed.get()) {
      return null;
    }
    OutboundPeer outboundPeer = peers.get(peer);
    return outboundPeer != null
        ? outboundPeer
        : peers.computeIfAbsent(
            peer, named -> new OutboundPeer(named, options, loops.next(), outbound, threads));
  }

  @Override
  public void disconnect(Endpoint peer) {
    OutboundPeer outboundPeer = closed.get() ? null : peers.get(peer);
    if (outboundPeer != null) {
      outboundPeer.disconnect();
    }
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      requests = null;
      listening.close();
      awaitUnbound();
      inbound.close();
      peers.values().forEach(OutboundPeer::close);
      shutDown();
    } else {
      awaitUnbound();
    }
  }

  /** The node may be opened again at once, also by a caller that was not the first to close. */
  private void awaitUnbound() {
    if (!listening.eventLoop().inEventLoop()) {
      listening.closeFuture().awaitUninterruptibly(SHUTDOWN_TIMEOUT.toMillis());
    }
  }

  private void shutDown() {
    loops
        .shutdownGracefully(0, SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .addListener(ended -> threads.shutdown());
  }

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  private static EventLoopGroup eventLoops(int count, DefaultThreadFactory threads, boolean epoll) {
    // With '?:', javac would record the common superclass, which Netty 4.1 lacks.
    if (epoll) {
      return new EpollEventLoopGroup(count, threads);
    }
    return new NioEventLoopGroup(count, threads);
  }
}
