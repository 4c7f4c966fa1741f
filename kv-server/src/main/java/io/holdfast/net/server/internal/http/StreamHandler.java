package io.holdfast.net.server.internal.http;

import io.holdfast.kv.internal.logging.Log;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Passes the request of one connection to a {@link StreamService}, or rejects it. */
final class StreamHandler extends SimpleChannelInboundHandler<Object> {
  private static final Log log = Log.of(StreamHandler.class);

  private static final Pattern ABSOLUTE_URL =
      Pattern.compile("http://([^/?#]+)(/.*)", Pattern.CASE_INSENSITIVE);

  private final StreamService service;
  private final Duration requestTimeout;
  private final boolean tooMany;

  /** Set while the request is awaited. */
  private @Nullable Future<?> timeout;

  private @Nullable Exchange exchange;

  StreamHandler(StreamService service, Duration requestTimeout, boolean tooMany) {
    this.service = service;
    this.requestTimeout = requestTimeout;
    this.tooMany = tooMany;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    if (tooMany) {
      reject(ctx, 503, "too many connections: retry later");
    } else {
      timeout =
          ctx.executor()
              .schedule(
                  () -> reject(ctx, 408, "the request did not arrive in time"),
                  requestTimeout.toMillis(),
                  TimeUnit.MILLISECONDS);
    }
    ctx.fireChannelActive();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    stopWaiting();
    ctx.fireChannelInactive();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      if (exchange == null) {
        var _ = ctx.close();
      } else {
        exchange.inputClosed(
            service.error(
                400,
                "the request was withdrawn because the client closed its side of the connection: keep it open"));
      }
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, Object message) {
    if (timeout == null) {
      return;
    }
    if (message instanceof Answer rejection) {
      reject(ctx, rejection.status(), rejection.body().utf8().strip());
    } else if (message instanceof HttpRequest request) {
      stopWaiting();
      dispatch(ctx, request);
    }
  }

  private void dispatch(ChannelHandlerContext ctx, HttpRequest request) {
    if (HttpMessages.hasBody(request)) {
      reject(ctx, 413, "request bodies are not supported: use query parameters");
      return;
    }
    // RFC 9112, section 3.2.2: the host of an absolute URL replaces the header.
    Matcher absolute = ABSOLUTE_URL.matcher(request.uri());
    if (absolute.matches()) {
      request.setUri(absolute.group(2)).headers().set(HttpHeaderNames.HOST, absolute.group(1));
    }
    if (!HttpMessages.isWellFormed(request)) {
      reject(ctx, 400, "malformed request: expected 'METHOD /path HTTP/1.1' and valid headers");
      return;
    }
    try {
      exchange = new Exchange(ctx, request);
    } catch (IllegalArgumentException e) {
      reject(ctx, 400, "malformed URL: check its percent-encoding");
      return;
    }
    service.handle(exchange);
  }

  private void reject(ChannelHandlerContext ctx, int status, String message) {
    stopWaiting();
    HttpMessages.send(ctx, service.error(status, message), Exchange.METHODS);
  }

  private void stopWaiting() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof SSLException)) {
      log.error("Closed an HTTP connection after an unexpected error", cause);
    }
    var _ = ctx.close();
  }
}
