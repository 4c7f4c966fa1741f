package io.holdfast.net.server.internal.tls;

import io.holdfast.net.tls.TlsOptions;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects from a connection's first byte whether the client uses TLS. It then installs TLS, allows
 * plain text or rejects the client. Buffered input passes to the next handler only after that
 * decision. Confined to the connection's event loop.
 */
public final class TlsGate extends ByteToMessageDecoder {
  private static final int TLS_RECORD = 0x16;
  private static final int MAX_BACKLOG_BYTES = 64 << 10;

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

    /**
     * Runs the key exchange and signature of the handshake. The default does so at once; a server
     * uses another thread, so that a rush of handshakes does not delay its connected clients.
     *
     * @param step the computation, which may be dropped if the connection is closed
     */
    default void compute(Runnable step) {
      step.run();
    }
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
      var handshake = new Handshake(ctx.executor());
      ctx.pipeline().addAfter(ctx.name(), "tls", tls.handler(ctx.alloc(), handshake));
      ctx.pipeline().addAfter("tls", "tls-done", handshake);
      ctx.pipeline().addBefore("tls", "tls-backlog", handshake.backlog);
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

  /** Bounds the input that Netty buffers while the server's computation is queued. */
  private static final class Backlog extends ChannelInboundHandlerAdapter {
    boolean counting;
    private long bytes;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (counting && message instanceof ByteBuf input) {
        bytes += input.readableBytes();
        if (bytes > MAX_BACKLOG_BYTES) {
          input.release();
          var _ = ctx.close();
          return;
        }
      }
      ctx.fireChannelRead(message);
    }
  }

  /**
   * Waits for the handshake to finish, then removes itself from the pipeline. The timeout covers
   * only the waits for the client, not the one for the server's computation.
   */
  private final class Handshake extends ChannelInboundHandlerAdapter implements Executor {
    private final EventExecutor loop;
    private final Backlog backlog = new Backlog();
    private @Nullable Future<?> deadline;
    private boolean computed;
    private boolean ended;

    Handshake(EventExecutor loop) {
      this.loop = loop;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      awaitClient();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
      ended = true;
      cancelDeadline();
    }

    /** Only the first step is queued, so that a handshake that has begun waits no more. */
    @Override
    public void execute(Runnable step) {
      if (computed) {
        step.run();
        return;
      }
      computed = true;
      cancelDeadline();
      backlog.counting = true;
      connection.compute(() -> {
        try {
          step.run();
          loop.execute(this::awaitClient);
        } catch (RejectedExecutionException stopped) {
          // The server has closed the connection.
        }
      });
    }

    private void awaitClient() {
      backlog.counting = false;
      if (!ended) {
        long millis = tls.options().timeout().toMillis();
        deadline = loop.schedule(() -> connection.refuse(null), millis, TimeUnit.MILLISECONDS);
      }
    }

    private void cancelDeadline() {
      if (deadline != null) {
        deadline.cancel(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof SslHandshakeCompletionEvent done) {
        if (done.isSuccess()) {
          greetNow();
          ctx.pipeline().remove(backlog).remove(this);
        } else {
          connection.refuse(null);
        }
      }
      ctx.fireUserEventTriggered(event);
    }
  }
}
