package io.holdfast.net.server.internal.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks requests and writes responses, one of each per connection. */
// Write futures can be ignored because a failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpMessages {
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";
  private static final long LINGER_MILLIS = 500;
  private static final int MAX_METHOD_LENGTH = 16;
  private static final Set<HttpVersion> VERSIONS =
      Set.of(HttpVersion.HTTP_1_0, HttpVersion.HTTP_1_1);

  private HttpMessages() {}

  static boolean hasBody(HttpRequest request) {
    return request.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)
        || !request.headers().getAll(HttpHeaderNames.CONTENT_LENGTH).stream().allMatch("0"::equals);
  }

  static boolean isWellFormed(HttpRequest request) {
    return request.decoderResult().isSuccess()
        && VERSIONS.contains(request.protocolVersion())
        && request.method().name().length() <= MAX_METHOD_LENGTH
        && request.uri().startsWith("/");
  }

  /** Sends the response. The codec omits the body for a {@code HEAD} request. */
  static void send(ChannelHandlerContext ctx, Answer answer, String allowedMethods) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            Unpooled.wrappedBuffer(answer.body().toArray()));
    setHeaders(response, answer.contentType());
    response.headers().setInt("Content-Length", answer.body().length());
    if (answer.status() == 405) {
      response.headers().set("Allow", allowedMethods);
    }
    ctx.writeAndFlush(response).addListener(sent -> linger(ctx.channel()));
  }

  /**
   * Closes the output first. A full close with unread input sends a TCP reset, which can discard
   * the response.
   */
  static void linger(Channel channel) {
    if (channel instanceof DuplexChannel duplex && channel.isActive()) {
      duplex.shutdownOutput();
      channel.eventLoop().schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      channel.close();
    }
  }

  static void setHeaders(HttpResponse response, String contentType) {
    response
        .headers()
        .set("Content-Type", contentType)
        .set("Cache-Control", "no-store")
        .set("X-Content-Type-Options", "nosniff")
        .set("Content-Security-Policy", CONTENT_SECURITY_POLICY)
        .set("Connection", "close");
  }
}
