package io.holdfast.net.http;

import io.holdfast.net.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read-only HTTP server with bounded resources (guarantee G44). It accepts one {@code GET} or
 * {@code HEAD} request per connection. It has its own thread, so large responses do not delay NATS
 * clients. Thread-safe.
 */
public final class HttpEndpoint implements AutoCloseable {
  /** The connection limit. Further connections receive status 503 and are closed. */
  public static final int MAX_CONNECTIONS = 64;

  private static final Logger log = LoggerFactory.getLogger(HttpEndpoint.class);
  private static final long CLOSE_SECONDS = 2;

  private final EventLoopGroup loop;
  private final Channel listener;
  private final Pipeline pipeline;

  private HttpEndpoint(EventLoopGroup loop, Channel listener, Pipeline pipeline) {
    this.pipeline = pipeline;
    this.loop = loop;
    this.listener = listener;
  }

  /**
   * Starts the server.
   *
   * @param host the address to bind; the caller decides whether a non-loopback address is allowed
   * @param port the port, or 0 for any free port
   * @param lifetime the time after which a connection is closed, even in mid-request
   * @param pages the handlers by path
   * @return the running server
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static HttpEndpoint start(
      InetAddress host, int port, Duration lifetime, Map<String, Page> pages) {
    HttpEndpoint endpoint = bind(host, port, lifetime, pages);
    endpoint.serve(pages);
    return endpoint;
  }

  /** Like {@link #start}, with provisional pages that {@link #serve} will replace. */
  public static HttpEndpoint bind(
      InetAddress host, int port, Duration lifetime, Map<String, Page> pages) {
    var pipeline = new Pipeline(new TreeMap<>(pages), lifetime);
    ListenAddress address = listenAddress(host, port);
    var loop = eventLoops(1, new DefaultThreadFactory("holdfast-http", true));
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(pipeline)
            .bind(address.socket())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      shutDown(loop);
      throw address.refusal(bound.cause());
    }
    return new HttpEndpoint(loop, bound.channel(), pipeline);
  }

  /** Serves {@code pages} to new connections, and logs their address. */
  public void serve(Map<String, Page> pages) {
    pipeline.pages = new TreeMap<>(pages);
    InetSocketAddress at = address();
    String text = at.getAddress().getHostAddress();
    log.info(
        "Serving {} on http://{}:{}",
        String.join(
            ", ",
            pages.keySet().stream().filter(path -> path.lastIndexOf('/') == 0).sorted().toList()),
        text.indexOf(':') >= 0 ? "[" + text + "]" : text,
        at.getPort());
  }

  /** Returns the address that {@link #start} would bind. */
  public static ListenAddress listenAddress(InetAddress host, int port) {
    return new ListenAddress(" for HTTP", host.getHostAddress(), new InetSocketAddress(host, port));
  }

  /** Returns the bound address, including the actual port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Stops the server and closes its connections within a few seconds. Idempotent. */
  @Override
  public void close() {
    listener.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    shutDown(loop);
  }

  private static void shutDown(EventLoopGroup loop) {
    loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
  }

  /** Sets up each connection and enforces the connection limit. */
  private static final class Pipeline extends ChannelInitializer<Channel> {
    private volatile Map<String, Page> pages;
    private final long lifetimeMillis;
    private final AtomicInteger connections = new AtomicInteger();

    Pipeline(Map<String, Page> pages, Duration lifetime) {
      this.pages = pages;
      this.lifetimeMillis = lifetime.toMillis();
    }

    @Override
    protected void initChannel(Channel channel) {
      boolean tooMany = connections.incrementAndGet() > MAX_CONNECTIONS;
      channel.closeFuture().addListener(closed -> connections.decrementAndGet());
      channel
          .pipeline()
          .addLast(new RequestHeadGuard())
          .addLast(
              new HttpServerCodec(
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES))
          .addLast(new PageHandler(pages, lifetimeMillis, tooMany));
    }
  }

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  private static EventLoopGroup eventLoops(int count, DefaultThreadFactory threads) {
    return new NioEventLoopGroup(count, threads);
  }
}
