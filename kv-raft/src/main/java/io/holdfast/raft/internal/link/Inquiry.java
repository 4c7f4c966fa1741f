package io.holdfast.raft.internal.link;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One request on its own connection, from a node that has no identity for a handshake yet. */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the channel
final class Inquiry extends SimpleChannelInboundHandler<LinkFrame> {
  /** Ordinary requests are numbered from 1. */
  static final long ID = 0;

  private static final long TIMEOUT_SECONDS = 5;
  private static final int ATTEMPTS = 3;

  /** Stands for a server with an untrusted certificate or another protocol. */
  private static final Introduction STRANGER = new Introduction("", "", "");

  private final String question;
  private final CompletableFuture<String> answer = new CompletableFuture<>();
  private volatile boolean connected;
  private volatile boolean dropped;

  private Inquiry(String question) {
    this.question = question;
  }

  /**
   * Completes with the response, or with an empty string after any failure. Retries if the peer
   * closes the connection, because a JVM that is still loading classes can miss the peer's
   * handshake timeout.
   */
  static CompletableFuture<String> send(
      Bootstrap bootstrap, LinkOptions options, InetSocketAddress address, String question) {
    return send(bootstrap, options, address, question, ATTEMPTS);
  }

  private static CompletableFuture<String> send(
      Bootstrap bootstrap,
      LinkOptions options,
      InetSocketAddress address,
      String question,
      int attempts) {
    var inquiry = new Inquiry(question);
    Channel channel =
        bootstrap
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) options.connectTimeout().toMillis())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    LinkSecurity security = options.security();
                    if (security != null) {
                      made.pipeline().addLast(security.tls().connecting(made.alloc()));
                    }
                    FrameCodec.addTo(made.pipeline(), options.mostFrameBytes());
                    made.pipeline().addLast(inquiry);
                  }
                })
            .connect(address)
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
            .channel();
    channel.closeFuture().addListener(closed -> inquiry.closed());
    return inquiry
        .answer
        .completeOnTimeout("", TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .whenComplete((text, failure) -> channel.close())
        .thenCompose(text ->
            inquiry.dropped && attempts > 1
                ? send(bootstrap, options, address, question, attempts - 1)
                : CompletableFuture.completedFuture(text));
  }

  private void closed() {
    dropped = connected && !answer.isDone();
    answer.complete("");
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    connected = true;
    ctx.writeAndFlush(new LinkFrame.Request(ID, BytesValue.of(ByteString.copyFromUtf8(question))));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, LinkFrame frame) {
    answer.complete(
        frame instanceof LinkFrame.Response response
                && response.content() instanceof BytesValue text
            ? text.getValue().toStringUtf8()
            : "");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof DecoderException && question.startsWith(Introduction.QUESTION)) {
      answer.complete(STRANGER.text());
    }
    ctx.close();
  }
}
