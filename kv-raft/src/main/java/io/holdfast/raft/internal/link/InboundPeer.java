package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.kv.internal.thread.Offer;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An incoming peer connection. Requests are accepted only after the handshake has verified the
 * cluster and target node. Confined to its event loop. Quick requests run on the loop, and the
 * others in order on worker threads.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the channel
final class InboundPeer extends SimpleChannelInboundHandler<LinkFrame> {
  private static final Log logger = Log.of(InboundPeer.class);

  private final LinkOptions options;
  private final Supplier<@Nullable PeerRequests> requests;
  private final Executor threads;
  private final Mailbox inOrder;
  private final LogLimit.PerKey refusals;
  private final FrameProgress progress = new FrameProgress();
  private @Nullable Endpoint from;
  private long lastRequestId;
  private long lastNotice = System.nanoTime();

  InboundPeer(
      LinkOptions options,
      Supplier<@Nullable PeerRequests> requests,
      Executor threads,
      LogLimit.PerKey refusals) {
    this.options = options;
    this.requests = requests;
    this.threads = threads;
    // Without a worker thread, run on the event loop: not responding would trigger an election.
    this.inOrder = new Mailbox(task -> Offer.to(threads, task));
    this.refusals = refusals;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ctx.pipeline().addFirst(progress);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    // Close connections that never complete the handshake.
    ctx.executor()
        .schedule(
            () -> {
              if (from == null) {
                ctx.close();
              }
            },
            options.handshakeTimeout().toMillis(),
            TimeUnit.MILLISECONDS);
    ctx.fireChannelActive();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (progress.isMoving() && from != null) {
      reportProgress(ctx);
    }
    ctx.fireChannelReadComplete();
  }

  private void reportProgress(ChannelHandlerContext ctx) {
    long now = System.nanoTime();
    if (now - lastNotice >= ProgressNotice.INTERVAL.toNanos() && ctx.channel().isWritable()) {
      lastNotice = now;
      ctx.writeAndFlush(ProgressNotice.after(lastRequestId));
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, LinkFrame frame) {
    progress.frameCompleted();
    if (from == null) {
      handshake(ctx, frame);
    } else if (frame instanceof LinkFrame.Request request) {
      lastRequestId = request.id();
      // The peer may have been removed or replaced since the handshake.
      String against = options.refusal().apply(from);
      if (against == null) {
        handle(ctx.channel(), request);
      } else {
        refuse(ctx, from, against);
      }
    } else if (frame instanceof LinkFrame.Ping) {
      ctx.writeAndFlush(new LinkFrame.Pong());
    } else {
      throw new MalformedFrameException(
          "expected a request but received a " + frame.getClass().getSimpleName() + " frame");
    }
  }

  private void handshake(ChannelHandlerContext ctx, LinkFrame frame) {
    if (frame instanceof LinkFrame.Request request
        && request.id() == Inquiry.ID
        && request.content() instanceof BytesValue inquiry) {
      String answer = answer(inquiry.getValue().toStringUtf8());
      ctx.writeAndFlush(
              new LinkFrame.Response(Inquiry.ID, BytesValue.of(ByteString.copyFromUtf8(answer))))
          .addListener(ChannelFutureListener.CLOSE);
      return;
    }
    if (!(frame instanceof LinkFrame.Hello hello)) {
      throw new MalformedFrameException(
          "received a " + frame.getClass().getSimpleName() + " frame before the handshake");
    }
    String mismatch = rejectionReason(hello);
    LinkSecurity security = options.security();
    String untrusted =
        mismatch == null && security != null
            ? security.rejectionReason(ctx.pipeline(), hello.from())
            : null;
    // The verdict can wait for the bootstrap state to be synced.
    inOrder.execute(() -> {
      try {
        Belonging.Verdict verdict = verdict(hello, mismatch, untrusted);
        ctx.executor().execute(() -> conclude(ctx, hello.from(), verdict));
      } catch (RejectedExecutionException closing) {
        logger.debug("The transport closed during a handshake", closing);
      } catch (RuntimeException e) {
        ctx.pipeline().fireExceptionCaught(e);
      }
    });
  }

  private String answer(String inquiry) {
    String answer = options.cluster().answer(inquiry);
    return inquiry.startsWith(Introduction.QUESTION)
        ? new Introduction(options.self().toString(), options.cluster().told(), answer).text()
        : answer;
  }

  private Belonging.Verdict verdict(
      LinkFrame.Hello hello, @Nullable String mismatch, @Nullable String untrusted) {
    Belonging cluster = options.cluster();
    if (mismatch != null) {
      if (hello.to().getPort() > options.self().getPort()) {
        cluster.superseded();
      }
      return cluster.isJoinPending(hello.cluster())
          ? new Belonging.NotBegun()
          : new Belonging.Apart(mismatch);
    }
    // Check this last, because it can change the bootstrap state.
    return untrusted == null
        ? cluster.hear(hello.from(), hello.cluster())
        : new Belonging.Apart(untrusted);
  }

  private void conclude(ChannelHandlerContext ctx, Endpoint peer, Belonging.Verdict verdict) {
    if (verdict instanceof Belonging.Apart apart) {
      refuse(ctx, peer, apart.why());
    } else if (verdict instanceof Belonging.NotBegun) {
      ctx.writeAndFlush(new LinkFrame.NotYet());
    } else {
      from = peer;
      ctx.writeAndFlush(new LinkFrame.Welcome());
    }
  }

  private void refuse(ChannelHandlerContext ctx, Endpoint peer, String reason) {
    String name = options.nameOf(peer);
    if (refusals.of(name + ": " + reason).tryAcquire()) {
      logger.warn("Rejected peer {} at {}: {}", name, ctx.channel().remoteAddress(), reason);
    }
    ctx.writeAndFlush(new LinkFrame.Refusal(reason)).addListener(ChannelFutureListener.CLOSE);
  }

  private @Nullable String rejectionReason(LinkFrame.Hello hello) {
    if (hello.version() != FrameFormat.VERSION) {
      return "the peer uses protocol version %s, this node version %s: upgrade the older one"
          .formatted(hello.version(), FrameFormat.VERSION);
    }
    String foreign = options.cluster().compareClusters(hello.to(), hello.cluster());
    if (foreign != null) {
      return foreign;
    }
    if (hello.to().getIp().equals(options.self().getIp())
        && hello.to().getPort() < options.self().getPort()) {
      return "%s was replaced by %s".formatted(options.nameOf(hello.to()), options.ownName());
    }
    if (!hello.to().equals(options.self())) {
      return ("the peer expected %s but reached %s: check the address of %s, and that neither node"
              + " still has its data from before a restore or recovery")
          .formatted(options.nameOf(hello.to()), options.ownName(), options.nameOf(hello.to()));
    }
    return hello.from().equals(options.self())
        ? "both nodes identify as %s: give each node its own identity".formatted(options.ownName())
        : options.refusal().apply(hello.from());
  }

  private void handle(Channel channel, LinkFrame.Request request) {
    PeerRequests handler = requests.get();
    if (handler == null) {
      channel.writeAndFlush(
          new LinkFrame.Failure(request.id(), "the node is starting or shutting down"));
      return;
    }
    Runnable task = () -> execute(channel, handler, request);
    if (handler.takesLong(request.content())) {
      threads.execute(task);
    } else if (handler.isQuick(request.content())) {
      task.run();
    } else {
      inOrder.execute(task);
    }
  }

  private static void execute(Channel channel, PeerRequests handler, LinkFrame.Request request) {
    try {
      handler.handle(request.content(), answer -> respond(channel, request.id(), answer));
    } catch (RuntimeException | Error e) {
      logger.error("Failed to handle a peer request: {}", request.content().getClass(), e);
      channel.writeAndFlush(
          new LinkFrame.Failure(request.id(), "the request failed on the peer: " + e));
    }
  }

  private static void respond(Channel channel, long id, Message answer) {
    channel.writeAndFlush(new LinkFrame.Response(id, answer));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    logger.warn(
        "Closing the connection from {} at {}: {}",
        from == null ? "an unidentified peer" : options.nameOf(from),
        ctx.channel().remoteAddress(),
        LinkSecurity.explain(cause));
    ctx.close();
  }
}
