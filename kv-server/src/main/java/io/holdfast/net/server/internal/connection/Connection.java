package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.protocol.Message;
import io.holdfast.net.server.internal.protocol.ServerFrame;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The outbound side of a client connection. Thread-safe: calls from other threads reach the event
 * loop in order through a mailbox, with one wake-up and one flush per batch.
 *
 * <p>Senders never block. A client whose backlog exceeds its own limit or that of all {@link
 * Backlogs} is disconnected (guarantees G24, G35).
 */
// Write futures can be ignored because a failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection implements Receiver, Backlogs.Reader {
  private static final Log log = Log.of(Connection.class);

  private static final long LINGER_MILLIS = 500;

  /** Without this, a client that has no other node would reconnect for every request. */
  private static final long MIN_STAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final int id;
  private final Channel channel;
  private final EventLoop loop;
  private final long openedNanos = System.nanoTime();
  private final Mailbox mailbox;
  private final InputThrottle input;
  private final WriteChains chains = new WriteChains();
  private final long maxPendingBytes;
  private final Runnable whenSlow;
  private final AtomicLong queuedBytes = new AtomicLong();
  private final Set<Runnable> writableCallbacks = ConcurrentHashMap.newKeySet();

  private volatile ConnectOptions options = ConnectOptions.DEFAULT;
  private volatile @Nullable Identity identity;
  private String client = "an unauthenticated client";
  private volatile boolean closed;
  private boolean flushScheduled;
  private boolean handshakeCompleted;
  private boolean checksHealth;
  private boolean comparesNodes;
  private Consumer<Boolean> onSpare = spare -> {};

  /**
   * {@code whenSlow} runs on the event loop if the client is disconnected for reading too slowly.
   */
  Connection(int id, Channel channel, long maxPendingBytes, Runnable whenSlow) {
    this.id = id;
    this.channel = channel;
    this.loop = channel.eventLoop();
    this.mailbox = new Mailbox(loop);
    this.input = new InputThrottle(channel, mailbox);
    this.maxPendingBytes = maxPendingBytes;
    this.whenSlow = whenSlow;
  }

  int id() {
    return id;
  }

  WriteChains chains() {
    return chains;
  }

  InputThrottle input() {
    return input;
  }

  EventLoop loop() {
    return loop;
  }

  ConnectOptions options() {
    return options;
  }

  void options(ConnectOptions agreed) {
    options = agreed;
  }

  /** Logs a violation. {@code text} is never the client's, and is null for a malformed frame. */
  void logViolation(LogLimit limit, @Nullable String text) {
    if (limit.tryAcquire()) {
      log.info(
          "Closed connection {} from {} after a protocol violation: {} ({} similar messages suppressed)",
          id,
          channel.remoteAddress(),
          text == null ? "a malformed frame" : text,
          limit.drainSuppressed());
    }
  }

  /** Logs that the client is turned away because too many {@code what} are waiting. */
  void logBusy(LogLimit limit, String what) {
    if (limit.tryAcquire()) {
      log.warn(
          "Closed connection {} from {} because too many {} are waiting ({} similar messages suppressed)",
          id,
          channel.remoteAddress(),
          what,
          limit.drainSuppressed());
    }
  }

  boolean isEncrypted() {
    return channel.pipeline().get(SslHandler.class) != null;
  }

  /** Returns whether the client has been sent its first {@code PONG}. Event loop only. */
  boolean isHandshakeCompleted() {
    return handshakeCompleted;
  }

  void completeHandshake() {
    handshakeCompleted = true;
  }

  /** Returns the client's identity, or null before authentication. Thread-safe. */
  @Nullable Identity identity() {
    return identity;
  }

  void identity(Identity proved) {
    identity = proved;
    client =
        (proved.name().isEmpty() ? "anonymous client" : proved.toString())
            + " at "
            + channel.remoteAddress();
  }

  /** Describes the user and its address for the audit log. Event loop only. */
  String client() {
    return client;
  }

  /** Runs {@code task} inline on the event loop, or queues it in order from another thread. */
  void execute(Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
    } else {
      mailbox.execute(task);
    }
  }

  /** Queues {@code task} on the event loop behind all earlier tasks. */
  @Override
  public void later(Runnable task) {
    mailbox.execute(task);
  }

  /**
   * Runs {@code task} after the tasks queued so far, or inline if there are none. Event loop only.
   */
  void inOrder(Runnable task) {
    mailbox.run(task);
  }

  /** Delivers a message to a subscription. Returns false if the message is known to be dropped. */
  @Override
  public boolean deliver(Subscription subscription, Message message) {
    if (closed) {
      return false;
    }
    if (loop.inEventLoop()) {
      return deliverNow(subscription, message);
    }
    int size = message.size();
    if (queuedBytes.addAndGet(size) > maxPendingBytes) {
      loop.execute(this::dropSlowClient);
    }
    mailbox.execute(() -> {
      queuedBytes.addAndGet(-size);
      deliverNow(subscription, message);
      notifyWritable();
    });
    return true;
  }

  private boolean deliverNow(Subscription subscription, Message message) {
    if (closed || !subscription.countDelivery()) {
      return false;
    }
    write(
        new ServerFrame.Deliver(
            subscription.sid(), options.headers() ? message : message.withoutHeaders()));
    return true;
  }

  /** Writes a frame and schedules a flush. Event loop only. */
  void write(ServerFrame frame) {
    if (closed) {
      return;
    }
    long before = backlogBytes();
    channel.write(frame, channel.voidPromise());
    reportGrowth(before);
    if (channel.isActive() && channel.bytesBeforeWritable() > maxPendingBytes) {
      dropSlowClient();
    } else if (!flushScheduled) {
      flushScheduled = true;
      loop.execute(this::flush);
    }
  }

  /** Flushes written frames. Event loop only. */
  void flush() {
    flushScheduled = false;
    // The encoder holds small frames back until now.
    long before = backlogBytes();
    channel.flush();
    reportGrowth(before);
  }

  private void reportGrowth(long before) {
    long backlog = backlogBytes();
    if (backlog > before) {
      Backlogs.OF_PROCESS.grew(this, backlog - before);
    }
  }

  /** Returns whether the backlog is below the high-water mark or the connection is closed. */
  @Override
  public boolean isWritable() {
    return closed || (channel.isWritable() && queuedBytes.get() < NatsPipeline.HIGH_WATER_BYTES);
  }

  /**
   * Runs the non-blocking {@code task} once {@link #isWritable} is true. Repeated registrations of
   * the same task are merged, so a client that never reads accumulates no callbacks.
   */
  @Override
  public void whenWritable(Runnable task) {
    writableCallbacks.add(task);
    // The backlog may have drained just before the task was added.
    notifyWritable();
  }

  /** Like {@link #whenWritable}, but first writes the replies that are already queued. */
  void afterBacklog(Runnable task) {
    later(() -> whenWritable(task));
  }

  /** Runs the tasks registered with {@link #whenWritable} while the connection is writable. */
  void notifyWritable() {
    for (var each = writableCallbacks.iterator(); isWritable() && each.hasNext(); ) {
      Runnable task = each.next();
      // Several threads may iterate at once; only the one that removes a task runs it.
      if (writableCallbacks.remove(task)) {
        task.run();
      }
    }
  }

  /** Sends {@code -ERR} and closes the connection. Event loop only. */
  void fail(String text) {
    write(new ServerFrame.Failure(text));
    closeAfterFlush();
  }

  /** Records that the client leaves an unhealthy node by itself. Event loop only. */
  void markCheckingHealth() {
    checksHealth = true;
  }

  /** Returns whether the client checks health, as Holdfast's own does. Event loop only. */
  boolean isHoldfastClient() {
    return checksHealth;
  }

  /** Sets what hears whether this is a spare connection. Call before any frame is handled. */
  void onSpare(Consumer<Boolean> listener) {
    onSpare = listener;
  }

  /** Records what a client with links to several nodes uses this one for. Event loop only. */
  void declareSpare(boolean spare) {
    comparesNodes = true;
    onSpare.accept(spare);
  }

  /** Closes the connection, unless the client leaves a silent watch's node by itself. */
  void sendWatcherAway() {
    if (!comparesNodes) {
      closeAfterFlush();
    }
  }

  /** See {@link Reply#sendAway}. Event loop only. */
  void sendAway() {
    if (!checksHealth && System.nanoTime() - openedNanos >= MIN_STAY_NANOS) {
      closeAfterFlush();
    }
  }

  /** Flushes and closes the connection. Event loop only. */
  void closeAfterFlush() {
    if (closed) {
      return;
    }
    closed = true;
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> linger());
    loop.schedule(() -> channel.close(), LINGER_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Closes only the output. A full close with unread input sends a TCP reset, which can discard the
   * final frames.
   */
  private void linger() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      shutDownOutput();
    } else {
      tls.closeOutbound().addListener(done -> shutDownOutput());
    }
  }

  private void shutDownOutput() {
    if (channel instanceof DuplexChannel duplex && channel.isActive()) {
      duplex.shutdownOutput();
    } else {
      channel.close();
    }
  }

  /** Returns whether the connection is closed or closing. */
  boolean isClosed() {
    return closed;
  }

  /** Closes the connection without flushing. Thread-safe. */
  void close() {
    channel.close();
  }

  /** Records that the channel has closed. Event loop only. */
  void markClosed() {
    closed = true;
    Backlogs.OF_PROCESS.remove(this);
    notifyWritable();
  }

  /** Returns 0 until the backlog passes the high-water mark. */
  @Override
  public long backlogBytes() {
    long excess = channel.bytesBeforeWritable();
    return excess == 0 || excess == Long.MAX_VALUE
        ? 0
        : excess + channel.config().getWriteBufferLowWaterMark();
  }

  @Override
  public void evict(long limit) {
    execute(() -> {
      if (channel.isActive()) {
        reportSlow(
            "the backlogs of all clients exceed the "
                + limit
                + " bytes that this node's memory allows, and this is the largest");
        // Past the TLS handler, which would keep the backlog while it tries to send it.
        channel.pipeline().firstContext().close();
      }
    });
  }

  private void dropSlowClient() {
    disconnect("more than " + maxPendingBytes + " bytes are waiting to be sent");
  }

  /** Disconnects a client that missed the write deadline. Event loop only. */
  void disconnectStalled() {
    disconnect("the write deadline expired");
  }

  private void disconnect(String reason) {
    if (!closed) {
      reportSlow(reason);
      channel.close();
    }
  }

  private void reportSlow(String reason) {
    if (!closed) {
      closed = true;
      log.warn(
          "Closed connection {} from {}: {}; the client reads too slowly",
          id,
          channel.remoteAddress(),
          reason);
      whenSlow.run();
    }
  }
}
