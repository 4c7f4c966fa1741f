package io.holdfast.net.http.internal;

import io.holdfast.net.http.Answer;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A request and its response, which is either complete or a stream of lines that ends with the
 * connection. Confined to {@link #executor}.
 */
// Write futures can be ignored because a failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Exchange {
  static final String METHODS = "GET, POST";

  private final ChannelHandlerContext ctx;
  private final HttpRequest request;
  private final String path;
  private final Map<String, List<String>> query;

  /** Throws {@link IllegalArgumentException} if the URL cannot be decoded. */
  Exchange(ChannelHandlerContext ctx, HttpRequest request) {
    var url = new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, 1024, true);
    this.ctx = ctx;
    this.request = request;
    this.path = url.path();
    this.query = url.parameters();
  }

  public String method() {
    return request.method().name();
  }

  /** Returns the decoded path. */
  public String path() {
    return path;
  }

  /** Returns the decoded query parameters. */
  public Map<String, List<String>> query() {
    return query;
  }

  /** Returns the values of a request header. */
  public List<String> headers(String name) {
    return request.headers().getAll(name);
  }

  /** Sends a complete response and closes the connection. */
  public void respond(Answer answer) {
    HttpMessages.send(ctx, answer, answer.status() == 405 ? "POST" : METHODS);
  }

  /** Starts a streamed response with status 200. */
  public void beginStream(String contentType) {
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpMessages.setHeaders(response, contentType);
    ctx.write(response);
  }

  /** Returns false while the client has left too much of the stream unread. */
  public boolean isWritable() {
    return ctx.channel().isWritable();
  }

  public void writeLine(String line) {
    ctx.writeAndFlush(
        new DefaultHttpContent(Unpooled.copiedBuffer(line + "\n", StandardCharsets.UTF_8)));
  }

  /** Ends the stream, and closes the connection soon even if the client does not read. */
  public void endStream() {
    ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
    HttpMessages.linger(ctx.channel());
  }

  /** Runs {@code action} when either side has closed the connection. */
  public void onClose(Runnable action) {
    ctx.channel().closeFuture().addListener(closed -> action.run());
  }

  /** Returns the connection's thread. Thread-safe. */
  public Executor executor() {
    return ctx.executor();
  }

  /** Runs {@code task} on the connection's thread after a delay. */
  public void schedule(Duration delay, Runnable task) {
    ctx.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }
}
