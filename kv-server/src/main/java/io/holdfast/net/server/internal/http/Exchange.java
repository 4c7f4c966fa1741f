package io.holdfast.net.server.internal.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

  /** A client that closes its output this soon, as {@code nc} does, may still read the response. */
  private static final Duration HALF_CLOSE_WINDOW = Duration.ofMillis(100);

  /** It may also be gone, so it is not served for long. */
  private static final Duration HALF_CLOSE_WAIT = Duration.ofSeconds(1);

  private final long arrivalNanos = System.nanoTime();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final ChannelHandlerContext ctx;
  private final HttpRequest request;
  private final String path;
  private final Map<String, List<String>> query;
  private boolean needsOpenInput;
  private boolean responded;

  /** Throws {@link IllegalArgumentException} if the URL cannot be decoded. */
  Exchange(ChannelHandlerContext ctx, HttpRequest request) {
    var url = new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, 1024, true);
    this.ctx = ctx;
    this.request = request;
    this.path = url.path();
    this.query = url.parameters();
    ctx.channel().closeFuture().addListener(done -> closed.complete(null));
  }

  /** Returns the client's address. */
  public InetAddress from() {
    return ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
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

  /** Sends a complete response and closes the connection. Does nothing after the first response. */
  public void respond(Answer answer) {
    respond(answer, METHODS);
  }

  /** Does the same as {@link #respond(Answer)}, with the methods that a status of 405 lists. */
  public void respond(Answer answer, String allowedMethods) {
    if (!responded) {
      responded = true;
      HttpMessages.send(ctx, answer, allowedMethods);
    }
  }

  /** Treats a client that closes its output as gone, however soon it does so. */
  public void requireOpenInput() {
    needsOpenInput = true;
  }

  /** TCP does not show whether the client has left or is still reading, so it gets an answer. */
  void inputClosed(Answer unanswered) {
    if (responded) {
      ctx.close();
    } else if (needsOpenInput || System.nanoTime() - arrivalNanos > HALF_CLOSE_WINDOW.toNanos()) {
      giveUp(unanswered);
    } else {
      schedule(HALF_CLOSE_WAIT, () -> giveUp(unanswered));
    }
  }

  private void giveUp(Answer answer) {
    respond(answer);
    closed.complete(null);
  }

  /** Starts a streamed response with status 200. Libraries pass on each chunk as it arrives. */
  public void beginStream(String contentType) {
    responded = true;
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(
        response, request.protocolVersion().equals(HttpVersion.HTTP_1_1));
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

  /**
   * Runs {@code action} when either side has closed the connection. Actions run in no fixed order.
   */
  public void onClose(Runnable action) {
    closed.thenRun(action);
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
