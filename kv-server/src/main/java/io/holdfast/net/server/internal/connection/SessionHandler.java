package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.server.internal.protocol.ClientFrame;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLException;

/**
 * The last inbound handler. Passes frames to the {@link ClientSession} and channel events to the
 * {@link Connection}. Frames hold no buffers that need releasing. Confined to the event loop.
 */
final class SessionHandler extends SimpleChannelInboundHandler<ClientFrame> {
  private static final Log log = Log.of(SessionHandler.class);

  private final Connection connection;
  private final ClientSession session;
  private final KeepAlive liveness;
  private final LogLimit violations;
  private final Duration writeDeadline;
  private final Runnable whenClosed;
  private final PauseDetector pauses;
  private final long openedNanos;

  SessionHandler(
      Connection connection,
      ClientSession session,
      KeepAlive liveness,
      LogLimit violations,
      Duration writeDeadline,
      PauseDetector pauses,
      Runnable whenClosed) {
    this.pauses = pauses;
    this.openedNanos = pauses.tick();
    this.connection = connection;
    this.session = session;
    this.liveness = liveness;
    this.violations = violations;
    this.writeDeadline = writeDeadline;
    this.whenClosed = whenClosed;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    liveness.start();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, ClientFrame frame) {
    if (connection.isClosed()) {
      // Ignore frames that arrived behind a fatal error (guarantee G37).
      return;
    }
    if (pauses.isStale(openedNanos)) {
      log.debug(
          "Closed connection {}: its requests waited while the server was paused", connection.id());
      connection.closeAfterFlush();
      return;
    }
    if (frame instanceof ClientFrame.Violation violation) {
      connection.logViolation(violations, violation.description());
    }
    session.accept(frame);
    liveness.markActive();
    connection.input().afterFrame();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    connection.flush();
    ctx.fireChannelReadComplete();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    boolean backlog = !ctx.channel().isWritable();
    connection.input().resumeIfPossible();
    if (backlog) {
      WriteDeadlineHandler.install(ctx.pipeline(), writeDeadline, connection::disconnectStalled);
    } else {
      WriteDeadlineHandler.uninstall(ctx.pipeline());
    }
    connection.notifyWritable();
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    liveness.stop();
    session.close();
    connection.markClosed();
    whenClosed.run();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // I/O errors and failed handshakes are caused by the peer, so they are not server errors.
    if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
      log.debug(
          "Connection {} from {} failed", connection.id(), ctx.channel().remoteAddress(), cause);
    } else {
      log.error(
          "Closed connection {} from {} after an unexpected error; please report it",
          connection.id(),
          ctx.channel().remoteAddress(),
          cause);
    }
    connection.close();
  }
}
