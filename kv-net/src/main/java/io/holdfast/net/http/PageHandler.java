package io.holdfast.net.http;

import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.http.internal.HttpMessages;
import io.holdfast.net.http.internal.PageRequest;
import io.holdfast.net.http.internal.RequestPage;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Responds to one request and closes the connection. The connection's lifetime is limited, so a
 * slow client cannot hold it open (guarantee G35). Runs on the event loop, except that a page may
 * complete on another thread.
 */
// Write futures can be ignored because a failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class PageHandler extends SimpleChannelInboundHandler<Object> {
  private static final Log log = Log.of(PageHandler.class);
  private static final Set<String> METHODS = Set.of("GET", "HEAD");

  private final Map<String, Page> pages;
  private final boolean starting;
  private final long lifetimeMillis;
  private final boolean tooMany;

  /**
   * Creates the handler of one connection.
   *
   * @param starting whether more pages will follow
   * @param tooMany whether to respond with 503 immediately
   */
  PageHandler(Map<String, Page> pages, boolean starting, long lifetimeMillis, boolean tooMany) {
    this.starting = starting;
    this.pages = pages;
    this.lifetimeMillis = lifetimeMillis;
    this.tooMany = tooMany;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.executor().schedule(() -> ctx.close(), lifetimeMillis, TimeUnit.MILLISECONDS);
    if (tooMany) {
      send(ctx, Answer.text(503, "too many connections: retry later"));
    }
    ctx.fireChannelActive();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, Object message) {
    if (tooMany) {
      return;
    }
    if (message instanceof Answer rejection) {
      send(ctx, rejection);
    } else if (message instanceof HttpRequest request) {
      String path = new QueryStringDecoder(request.uri()).rawPath();
      answer(ctx, request, path)
          .whenComplete((answer, failure) -> send(ctx, responseOrError(path, answer, failure)));
    }
  }

  private CompletionStage<Answer> answer(
      ChannelHandlerContext ctx, HttpRequest request, String path) {
    if (HttpMessages.hasBody(request)) {
      return CompletableFuture.completedFuture(
          Answer.text(413, "request bodies are not supported"));
    }
    if (!HttpMessages.isWellFormed(request)) {
      return CompletableFuture.completedFuture(
          Answer.text(400, "malformed request: expected 'GET /path HTTP/1.1' and valid headers"));
    }
    Page page = pages.get(path);
    if (!METHODS.contains(request.method().name())) {
      return CompletableFuture.completedFuture(Answer.text(405, "only GET and HEAD are supported"));
    }
    if (page == null) {
      return CompletableFuture.completedFuture(
          starting
              ? Answer.text(503, "not ready: the node is starting")
              : Answer.text(
                  404, "not found; available paths: " + String.join(", ", pages.keySet())));
    }
    try {
      return page instanceof RequestPage detailed ? answer(ctx, request, detailed) : page.answer();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletionStage<Answer> answer(
      ChannelHandlerContext ctx, HttpRequest request, RequestPage page) {
    Map<String, List<String>> query;
    try {
      query = new QueryStringDecoder(request.uri()).parameters();
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(
          Answer.text(400, "malformed query: check its percent-encoding"));
    }
    return page.answer(
        new PageRequest(
            ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress(),
            request.headers().get(HttpHeaderNames.HOST, ""),
            request.headers().get(HttpHeaderNames.AUTHORIZATION, ""),
            query));
  }

  private static Answer responseOrError(
      String path, @Nullable Answer answer, @Nullable Throwable failure) {
    if (answer != null) {
      return answer;
    }
    if (failure != null && Waiting.causeOf(failure) instanceof OverloadedException busy) {
      return Answer.text(503, String.valueOf(busy.getMessage()));
    }
    log.error("HTTP request for {} failed", path, failure);
    return Answer.text(500, "internal error; see the server log");
  }

  private static void send(ChannelHandlerContext ctx, Answer answer) {
    HttpMessages.send(ctx, answer, "GET, HEAD");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException || cause.getCause() instanceof SSLException)) {
      log.error("Closed an HTTP connection after an unexpected error", cause);
    }
    ctx.close();
  }
}
