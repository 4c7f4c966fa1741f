package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One outgoing connection and its pending requests. Any thread may call {@link #send}; all state
 * except {@link #ready} is confined to the event loop.
 *
 * <p>A slow link is not a failure: a {@linkplain FrameProgress moving frame} counts as a sign of
 * life, and the timeout of a {@linkplain RequestPriority#isTransfer transfer} restarts whenever it
 * moves closer to the peer.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the channel
final class OutboundConnection {
  /** Receives connection events on the event loop. */
  interface Owner {
    /** Called when the handshake succeeds. */
    void handshakeCompleted(OutboundConnection which);

    /**
     * Called last, when the connection closes or fails to open.
     *
     * @param rejected whether either node rejected the other, which needs operator action
     */
    void ended(OutboundConnection which, String reason, boolean rejected);
  }

  /**
   * A pending request. Its callback never runs on the loop, because it takes locks of JRaft.
   *
   * @param renewal the nanoseconds that it may take after each progress, or 0 for a fixed deadline
   */
  private record Call(
      InvokeCallback callback, Executor executor, int bytes, long deadline, long renewal) {
    Call renewedAt(long now) {
      return renewal > 0 && now + renewal - deadline > 0
          ? new Call(callback, executor, bytes, now + renewal, renewal)
          : this;
    }

    void complete(@Nullable Message answer, @Nullable Throwable error) {
      try {
        executor.execute(() -> run(answer, error));
      } catch (RejectedExecutionException closing) {
        logger.debug("Dropped the result of a peer request during shutdown", closing);
      }
    }

    private void run(@Nullable Message answer, @Nullable Throwable error) {
      try {
        callback.complete(answer, error);
      } catch (RuntimeException e) {
        logger.warn("Failed to handle the result of a peer request", e);
      }
    }
  }

  private static final Log logger = Log.of(OutboundConnection.class);

  private static final Duration TICK = Duration.ofMillis(200);

  /** No longer than the shortest timeout, so that a request sent meanwhile does not end late. */
  private static final Duration IDLE_TICK = Duration.ofSeconds(1);

  private static final Duration HANDSHAKE_RETRY_DELAY = Duration.ofMillis(50);

  /** Extends timeouts for large requests, for the peer's disk and for peers without notices. */
  private static final long SLOWEST_BYTES_PER_SECOND = 1_000_000;

  private final Endpoint peer;
  private final InetSocketAddress address;
  private final LinkOptions options;
  private final Executor callbacks;
  private final Owner owner;
  private final Liveness liveness;
  private final Map<Long, Call> calls = new HashMap<>();

  private volatile @Nullable Channel ready;

  private @Nullable Channel channel;
  private boolean over;
  private boolean rejected;
  private boolean refused;
  private String reason = "the connection was closed";
  private long nextId;
  private long unansweredBytes;
  private boolean stalled;

  /** The requests with a higher ID have moved closer to the peer since the last tick. */
  private long advancedAfter = Long.MAX_VALUE;

  OutboundConnection(
      Endpoint peer,
      InetSocketAddress address,
      LinkOptions options,
      Executor callbacks,
      Owner owner) {
    this.peer = peer;
    this.address = address;
    this.options = options;
    this.callbacks = callbacks;
    this.owner = owner;
    this.liveness = new Liveness(options.stalledAfter(), System.nanoTime());
  }

  InetSocketAddress address() {
    return address;
  }

  /** Tolerates a longer silence in the first seconds, except during the handshake. */
  void allowMtuProbing() {
    liveness.allowMtuProbing(System.nanoTime());
  }

  /** Starts connecting. The owner may be notified of a failure before this returns. */
  void open(Bootstrap bootstrap) {
    ChannelFuture connecting = bootstrap.clone().handler(new Handlers()).connect(address);
    channel = connecting.channel();
    connecting.addListener((ChannelFuture made) -> connected(made));
  }

  /** Returns whether the connection is open and its handshake is complete. */
  boolean isReady() {
    return ready != null;
  }

  /** Returns whether the node at the address has sent a refusal. */
  boolean wasRefused() {
    return refused;
  }

  /** Returns whether the connection was closed for its silence, after the handshake. */
  boolean hasStalled() {
    return stalled;
  }

  /** Returns whether part of a frame has just arrived, at either end. */
  boolean isTransferring() {
    return isReady() && liveness.isTransferring(System.nanoTime());
  }

  void send(Message request, InvokeCallback callback, Duration timeout) throws RemotingException {
    Channel on = ready;
    if (on == null) {
      throw new RemotingException("no connection to " + options.nameOf(peer) + " at this moment");
    }
    if (!on.isWritable()) {
      throw new RemotingException("the send buffer for " + options.nameOf(peer) + " is full");
    }
    Executor chosen = callback.executor() == null ? callbacks : callback.executor();
    long deadline = System.nanoTime() + timeout.toNanos();
    on.eventLoop().execute(() -> begin(on, request, callback, chosen, timeout, deadline));
  }

  void close() {
    if (channel != null) {
      channel.close();
    }
  }

  private void begin(
      Channel on,
      Message request,
      InvokeCallback callback,
      Executor executor,
      Duration timeout,
      long deadline) {
    int bytes = request.getSerializedSize();
    if (over) {
      new Call(callback, executor, bytes, deadline, 0).complete(null, lost());
      return;
    }
    long id = ++nextId;
    unansweredBytes += bytes;
    long renewal = RequestPriority.isTransfer(request) ? timeout.toNanos() + allowance(bytes) : 0;
    calls.put(
        id, new Call(callback, executor, bytes, deadline + allowance(unansweredBytes), renewal));
    on.writeAndFlush(new LinkFrame.Request(id, request))
        .addListener((ChannelFuture sent) -> {
          if (!sent.isSuccess()) {
            end(
                id,
                null,
                new RemotingException(
                    "could not send to " + options.nameOf(peer) + ": " + sent.cause()));
          }
        });
  }

  /** Returns the extra time allowed for transferring {@code bytes}. */
  private static long allowance(long bytes) {
    return TimeUnit.SECONDS.toNanos(bytes) / SLOWEST_BYTES_PER_SECOND;
  }

  private void end(long id, @Nullable Message answer, @Nullable Throwable error) {
    Call call = calls.remove(id);
    if (call != null) {
      unansweredBytes -= call.bytes();
      call.complete(answer, error);
    }
  }

  private RemotingException lost() {
    return new RemotingException("the connection to " + options.nameOf(peer) + " was lost");
  }

  private void connected(ChannelFuture connecting) {
    if (connecting.isSuccess()) {
      Channel made = connecting.channel();
      liveness.peerResponded(System.nanoTime());
      made.closeFuture().addListener(closed -> ended());
      handshake(made);
      tick(made);
    } else {
      reason = String.valueOf(connecting.cause().getMessage());
      ended();
    }
  }

  private void handshake(Channel made) {
    made.writeAndFlush(
        new LinkFrame.Hello(FrameFormat.VERSION, options.cluster().told(), options.self(), peer));
  }

  private void ended() {
    over = true;
    ready = null;
    var waiting = new ArrayList<>(calls.values());
    calls.clear();
    waiting.forEach(call -> call.complete(null, lost()));
    owner.ended(this, reason, rejected);
  }

  /** Times out overdue requests and closes a stalled connection. */
  @SuppressWarnings("ReferenceEquality")
  private void tick(Channel on) {
    if (over) {
      return;
    }
    long now = System.nanoTime();
    calls.replaceAll((id, call) -> id > advancedAfter ? call.renewedAt(now) : call);
    advancedAfter = Long.MAX_VALUE;
    List<Long> late = new ArrayList<>();
    calls.forEach((id, call) -> {
      if (now - call.deadline() >= 0) {
        late.add(id);
      }
    });
    long allowance = allowance(unansweredBytes);
    late.forEach(id ->
        end(
            id,
            null,
            new InvokeTimeoutException("the request to " + options.nameOf(peer) + " timed out")));
    if (liveness.isStalled(now, allowance, /* afterHandshake= */ ready == on)) {
      stalled = ready == on;
      reason = "no response for " + DurationText.display(Duration.ofNanos(liveness.silence(now)));
      close();
      return;
    }
    long untilPing = liveness.untilPing(now, allowance);
    // The peer accepts pings only after the handshake.
    if (ready == on && untilPing < 0) {
      on.writeAndFlush(new LinkFrame.Ping());
    }
    long idle = calls.isEmpty() ? Math.min(IDLE_TICK.toNanos(), untilPing) : 0;
    on.eventLoop().schedule(() -> tick(on), Math.max(TICK.toNanos(), idle), TimeUnit.NANOSECONDS);
  }

  private final class Handlers extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel made) {
      LinkSecurity security = options.security();
      if (security != null) {
        made.pipeline().addLast(security.tls().connecting(made.alloc()));
      }
      FrameCodec.addTo(made.pipeline(), options.mostFrameBytes());
      made.pipeline().addLast(new ResponseHandler());
    }
  }

  /** Handles frames from the peer. */
  private final class ResponseHandler extends SimpleChannelInboundHandler<LinkFrame> {
    private final FrameProgress progress = new FrameProgress();

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ctx.pipeline().addFirst(progress);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
      if (progress.isMoving() && isReady()) {
        liveness.partArrived(System.nanoTime());
      }
      ctx.fireChannelReadComplete();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, LinkFrame frame) {
      liveness.peerResponded(System.nanoTime());
      progress.frameCompleted();
      if (frame instanceof LinkFrame.Response response) {
        advancedAfter = Math.min(advancedAfter, response.id());
        end(response.id(), response.content(), null);
      } else if (frame instanceof LinkFrame.Failure notice && ProgressNotice.is(notice)) {
        advancedAfter = Math.min(advancedAfter, ProgressNotice.lastComplete(notice));
        liveness.partArrived(System.nanoTime());
      } else if (frame instanceof LinkFrame.Failure failure) {
        end(
            failure.id(),
            null,
            new RemotingException(options.nameOf(peer) + ": " + failure.reason()));
      } else if (frame instanceof LinkFrame.Welcome) {
        handshakeCompleted(ctx);
      } else if (frame instanceof LinkFrame.NotYet) {
        ctx.executor()
            .schedule(
                () -> handshake(ctx.channel()),
                HANDSHAKE_RETRY_DELAY.toMillis(),
                TimeUnit.MILLISECONDS);
      } else if (frame instanceof LinkFrame.Refusal refusal) {
        refused = true;
        abort(
            "%s rejected %s: %s"
                .formatted(options.nameOf(peer), options.ownName(), refusal.reason()));
      } else if (!(frame instanceof LinkFrame.Pong)) {
        throw new MalformedFrameException(
            "expected a response but received a " + frame.getClass().getSimpleName() + " frame");
      }
    }

    private void handshakeCompleted(ChannelHandlerContext ctx) {
      LinkSecurity security = options.security();
      String wrong = security == null ? null : security.rejectionReason(ctx.pipeline(), peer);
      if (wrong == null) {
        ready = ctx.channel();
        owner.handshakeCompleted(OutboundConnection.this);
      } else {
        abort("could not authenticate %s: %s".formatted(options.nameOf(peer), wrong));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (cause instanceof IOException && !(cause instanceof SSLException)) {
        reason = String.valueOf(cause.getMessage());
        close();
      } else {
        abort(LinkSecurity.explain(cause));
      }
    }

    private void abort(String trouble) {
      reason = trouble;
      rejected = true;
      close();
    }
  }
}
