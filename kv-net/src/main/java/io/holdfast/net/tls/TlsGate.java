package io.holdfast.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects from a connection's first byte whether the client uses TLS. It then installs TLS, allows
 * plain text or rejects the client. Buffered input passes to the next handler only after that
 * decision. Confined to the connection's event loop.
 */
public final class TlsGate extends ByteToMessageDecoder {
  private static final int TLS_RECORD = 0x16;

  /** The callbacks of a {@link TlsGate}, invoked on the event loop. */
  public interface Connection {
    /** Sends the initial {@code INFO}, encrypted if TLS is already established. */
    void greet();

    /**
     * Disconnects the client.
     *
     * @param text the error to send, or null to close silently
     */
    void refuse(@Nullable String text);
  }

  private final ServerTls tls;
  private final Connection connection;
  private boolean greeted;
  private @Nullable Future<?> timer;

  /**
   * Creates the handler for one connection.
   *
   * @param tls the server's TLS context
   * @param connection the callbacks for this connection
   */
  public TlsGate(ServerTls tls, Connection connection) {
    this.tls = tls;
    this.connection = connection;
  }

  /**
   * Starts negotiation. Call once the channel is active.
   *
   * @param ctx this handler's context
   */
  public void open(ChannelHandlerContext ctx) {
    TlsOptions options = tls.options();
    if (options.start() != TlsOptions.Start.HANDSHAKE_FIRST) {
      greetNow();
    }
    boolean falls =
        options.start() == TlsOptions.Start.HANDSHAKE_FIRST && !options.fallback().isZero();
    if (falls) {
      timer =
          ctx.executor()
              .schedule(
                  () -> {
                    greetNow();
                    awaitFirstByte(ctx);
                  },
                  options.fallback().toMillis(),
                  TimeUnit.MILLISECONDS);
    } else if (options.start() != TlsOptions.Start.OFFERED) {
      awaitFirstByte(ctx);
    }
  }

  private void awaitFirstByte(ChannelHandlerContext ctx) {
    timer =
        ctx.executor()
            .schedule(
                () -> connection.refuse(null),
                tls.options().timeout().toMillis(),
                TimeUnit.MILLISECONDS);
  }

  private void greetNow() {
    if (!greeted) {
      greeted = true;
      connection.greet();
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    stopTimer();
    if (in.getUnsignedByte(in.readerIndex()) == TLS_RECORD) {
      SslHandler handler = tls.handler(ctx.alloc());
      ctx.pipeline().addAfter(ctx.name(), "tls", handler);
      ctx.pipeline().addAfter("tls", "tls-done", new Handshake());
      ctx.pipeline().remove(this);
    } else if (tls.options().start() == TlsOptions.Start.OFFERED) {
      ctx.pipeline().remove(this);
    } else {
      in.skipBytes(in.readableBytes());
      connection.refuse("Secure Connection - TLS Required");
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    stopTimer();
  }

  /** Waits for the handshake to finish, then removes itself from the pipeline. */
  private final class Handshake extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof SslHandshakeCompletionEvent done) {
        if (done.isSuccess()) {
          greetNow();
          ctx.pipeline().remove(this);
        } else {
          connection.refuse(null);
        }
      }
      ctx.fireUserEventTriggered(event);
    }
  }
}
