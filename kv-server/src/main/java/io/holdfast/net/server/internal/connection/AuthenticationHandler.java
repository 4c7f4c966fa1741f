package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.server.internal.access.Gate;
import io.holdfast.net.server.internal.access.Login;
import io.holdfast.net.server.internal.access.Verdict;
import io.holdfast.net.server.internal.protocol.ClientFrame;
import io.holdfast.net.server.internal.tls.CertificateNames;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Blocks all frames until the client has authenticated (guarantee G38). During the check, reading
 * pauses and frames that arrived with {@code CONNECT} are buffered. Confined to the connection's
 * event loop.
 */
final class AuthenticationHandler extends ChannelInboundHandlerAdapter {
  private enum State {
    /** Only {@code CONNECT} is accepted. */
    AWAITING_CONNECT,
    CHECKING,
    AUTHENTICATED,
    REFUSED
  }

  private static final String REFUSAL = "Authorization Violation";

  /** Clients stop reconnecting after authorization errors, so this must not read like one. */
  private static final String BUSY = "Server Busy: too many logins, try again";

  /** The client is not to blame for this time, so it does not count towards its limit. */
  private static final Duration MAX_CHECK = Duration.ofSeconds(10);

  private final Connection connection;
  private final Gate gate;
  private final String nonce;
  private final InetAddress from;
  private final LogLimit violations;
  private final Duration limit;
  private final Queue<ClientFrame> buffered = new ArrayDeque<>();

  private State state = State.AWAITING_CONNECT;
  private @Nullable Future<?> deadline;

  /** Creates a handler that disconnects the client unless it authenticates within {@code limit}. */
  AuthenticationHandler(
      Connection connection,
      Gate gate,
      String nonce,
      InetAddress from,
      LogLimit violations,
      Duration limit) {
    this.connection = connection;
    this.gate = gate;
    this.nonce = nonce;
    this.from = from;
    this.violations = violations;
    this.limit = limit;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    startTimer(ctx, limit);
  }

  /** Stops the timer while the server delays the TLS handshake, which has its own timeout. */
  void awaitHandshake() {
    if (state == State.AWAITING_CONNECT) {
      stopTimer();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent
        && state == State.AWAITING_CONNECT
        && deadline == null) {
      startTimer(ctx, gate.rules().timeout());
    }
    ctx.fireUserEventTriggered(event);
  }

  private void startTimer(ChannelHandlerContext ctx, Duration delay) {
    stopTimer();
    deadline = ctx.executor().schedule(this::onTimeout, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void onTimeout() {
    if (state == State.AWAITING_CONNECT) {
      state = State.REFUSED;
      connection.fail("Authentication Timeout");
    } else if (state == State.CHECKING) {
      refuseAsBusy();
    }
  }

  private void refuseAsBusy() {
    state = State.REFUSED;
    buffered.clear();
    stopTimer();
    connection.fail(BUSY);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ClientFrame frame)) {
      ctx.fireChannelRead(message);
    } else if (state == State.CHECKING) {
      buffered.add(frame);
    } else if (state != State.REFUSED) {
      handle(ctx, frame);
    }
  }

  private void handle(ChannelHandlerContext ctx, ClientFrame frame) {
    if (frame instanceof ClientFrame.Connect connect) {
      check(ctx, connect);
    } else if (state == State.AUTHENTICATED || frame instanceof ClientFrame.Violation) {
      ctx.fireChannelRead(frame);
    } else {
      refuse(ctx, Duration.ZERO);
    }
  }

  private void check(ChannelHandlerContext ctx, ClientFrame.Connect connect) {
    Login login;
    try {
      login = ConnectLogin.read(connect.json(), nonce, from, CertificateNames.of(ctx.pipeline()));
    } catch (IOException e) {
      state = State.REFUSED;
      connection.closeAfterFlush();
      return;
    }
    state = State.CHECKING;
    startTimer(ctx, MAX_CHECK);
    ctx.channel().config().setAutoRead(false);
    gate.check(
        login,
        ctx.channel()::isActive,
        verdict -> connection.execute(() -> onResult(ctx, connect, verdict)),
        () -> {
          connection.logBusy(violations, "logins");
          refuseAsBusy();
        });
  }

  private void onResult(ChannelHandlerContext ctx, ClientFrame.Connect connect, Verdict verdict) {
    if (state != State.CHECKING) {
      return;
    }
    if (verdict instanceof Verdict.Admitted admitted && gate.mayStay(admitted.identity())) {
      stopTimer();
      state = State.AUTHENTICATED;
      connection.identity(admitted.identity());
      ctx.fireChannelRead(connect);
      forwardBuffered(ctx);
    } else {
      refuse(ctx, verdict instanceof Verdict.Refused refused ? refused.toldAfter() : Duration.ZERO);
    }
  }

  /** Forwards buffered frames, stopping at another {@code CONNECT}, which needs its own check. */
  private void forwardBuffered(ChannelHandlerContext ctx) {
    while (state == State.AUTHENTICATED) {
      ClientFrame next = buffered.poll();
      if (next == null) {
        ctx.channel().config().setAutoRead(true);
        ctx.fireChannelReadComplete();
        return;
      }
      handle(ctx, next);
    }
  }

  private void refuse(ChannelHandlerContext ctx, Duration after) {
    state = State.REFUSED;
    buffered.clear();
    stopTimer();
    ctx.channel().config().setAutoRead(false);
    connection.logViolation(violations, REFUSAL);
    if (after.isZero()) {
      connection.fail(REFUSAL);
    } else {
      deadline =
          ctx.executor()
              .schedule(() -> connection.fail(REFUSAL), after.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void stopTimer() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    stopTimer();
    buffered.clear();
    state = State.REFUSED;
    ctx.fireChannelInactive();
  }
}
