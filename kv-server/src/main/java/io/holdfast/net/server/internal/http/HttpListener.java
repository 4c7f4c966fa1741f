package io.holdfast.net.server.internal.http;

import io.holdfast.net.server.internal.connection.AcceptedChannels;
import io.holdfast.net.server.internal.connection.ListenAddress;
import io.holdfast.net.server.internal.tls.ServerTls;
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
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetSocketAddress;
import java.time.Duration;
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

  /**
   * What keeps many or slow clients from exhausting the server (guarantee G35).
   *
   * @param connections how many may be open; further ones receive status 503
   * @param request how long a new connection may take to send its request
   * @param lifetime when a connection is closed in any state, or null if responses may stay open
   */
  public record Limits(int connections, Duration request, @Nullable Duration lifetime) {}

  private HttpListener(EventLoopGroup loop, AcceptedChannels accepted, Channel channel) {
    this.loop = loop;
    this.accepted = accepted;
    this.channel = channel;
  }

  /**
   * Starts listening, for HTTPS if {@code tls} supplies the certificate of each connection.
   *
   * @throws io.holdfast.kv.UnavailableException if the address cannot be bound
   */
  public static HttpListener bind(
      ListenAddress address,
      Limits limits,
      @Nullable Supplier<ServerTls> tls,
      StreamService service) {
    var loop = eventLoop();
    var accepted = new AcceptedChannels(loop.next());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .handler(accepted)
            .childHandler(new Pipeline(limits, tls, service))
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
    private final Limits limits;
    private final @Nullable Supplier<ServerTls> tls;
    private final StreamService service;
    private final AtomicInteger connections = new AtomicInteger();

    Pipeline(Limits limits, @Nullable Supplier<ServerTls> tls, StreamService service) {
      this.tls = tls;
      this.limits = limits;
      this.service = service;
    }

    @Override
    protected void initChannel(Channel channel) {
      boolean tooMany = connections.incrementAndGet() > limits.connections();
      channel.closeFuture().addListener(closed -> connections.decrementAndGet());
      Duration lifetime = limits.lifetime();
      if (lifetime != null) {
        var end =
            channel
                .eventLoop()
                .schedule(
                    () -> {
                      var _ = channel.close();
                    },
                    lifetime.toMillis(),
                    TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> end.cancel(false));
      }
      if (tls != null) {
        if (tooMany) {
          var _ = channel.close(); // A refusal would cost a handshake.
          return;
        }
        channel.pipeline().addLast(tls.get().handler(channel.alloc(), ImmediateExecutor.INSTANCE));
      }
      channel
          .pipeline()
          .addLast(new RequestHeadGuard())
          .addLast(
              new HttpServerCodec(
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES,
                  RequestHeadGuard.MAX_BYTES))
          .addLast(new StreamHandler(service, limits.request(), tooMany));
    }
  }

  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  private static EventLoopGroup eventLoop() {
    return new NioEventLoopGroup(1, new DefaultThreadFactory("holdfast-http", true));
  }
}
