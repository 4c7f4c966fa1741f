package io.holdfast.net.http.internal;

import io.holdfast.net.ListenAddress;
import io.holdfast.net.connection.internal.AcceptedChannels;
import io.holdfast.net.tls.ServerTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Accepts HTTP connections on its own thread and decodes one request head on each. Thread-safe. */
public final class HttpListener implements AutoCloseable {
  private static final long CLOSE_SECONDS = 2;

  private final EventLoopGroup loop;
  private final AcceptedChannels accepted;
  private final Channel channel;

  /** Creates the handler of each connection. */
  @FunctionalInterface
  public interface Handlers {
    /** Returns a new handler, which must reject the connection if there are {@code tooMany}. */
    ChannelHandler create(boolean tooMany);
  }

  private HttpListener(EventLoopGroup loop, AcceptedChannels accepted, Channel channel) {
    this.loop = loop;
    this.accepted = accepted;
    this.channel = channel;
  }

  /**
   * Starts listening.
   *
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static HttpListener bind(ListenAddress address, int maxConnections, Handlers handlers) {
    return bind(address, maxConnections, null, handlers);
  }

  /** Starts listening, for HTTPS if {@code tls} supplies the certificate of each connection. */
  public static HttpListener bind(
      ListenAddress address,
      int maxConnections,
      @Nullable Supplier<ServerTls> tls,
      Handlers handlers) {
    var loop = eventLoop();
    var accepted = new AcceptedChannels(loop.next());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(accepted)
            .childHandler(new Pipeline(maxConnections, tls, handlers))
            .bind(address.socket())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      shutDown(loop);
      throw address.refusal(bound.cause());
    }
    return new HttpListener(loop, accepted, bound.channel());
  }

  /** Returns the bound address, including the actual port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) channel.localAddress();
  }

  /** Returns the thread that runs all handlers. */
  public Executor executor() {
    return loop;
  }

  /** Closes the listener and its connections within a few seconds. Idempotent. */
  @Override
  public void close() {
    channel.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    accepted.closeAll().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    shutDown(loop);
  }

  private static void shutDown(EventLoopGroup loop) {
    loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
  }

  /** Sets up each connection and counts them. */
  private static final class Pipeline extends ChannelInitializer<Channel> {
    private final int maxConnections;
    private final @Nullable Supplier<ServerTls> tls;
    private final Handlers handlers;
    private final AtomicInteger connections = new AtomicInteger();

    Pipeline(int maxConnections, @Nullable Supplier<ServerTls> tls, Handlers handlers) {
      this.tls = tls;
      this.maxConnections = maxConnections;
      this.handlers = handlers;
    }

    @Override
    protected void initChannel(Channel channel) {
      boolean tooMany = connections.incrementAndGet() > maxConnections;
      channel.closeFuture().addListener(closed -> connections.decrementAndGet());
      if (tls != null) {
        if (tooMany) {
          var _ = channel.close(); // A refusal would cost a handshake.
          return;
        }
        channel.pipeline().addLast(tls.get().handler(channel.alloc(), ImmediateExecutor.INSTANCE));
      }
      ChannelHandler handler = handlers.create(tooMany);
      channel
          .pipeline()
          .addLast(new RequestHeadGuard(handler instanceof StreamHandler))
          .addLast(
              new HttpServerCodec(
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES))
          .addLast(handler);
    }
  }

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  private static EventLoopGroup eventLoop() {
    return new NioEventLoopGroup(1, new DefaultThreadFactory("holdfast-http", true));
  }
}
