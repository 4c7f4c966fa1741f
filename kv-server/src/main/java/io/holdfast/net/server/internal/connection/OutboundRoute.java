package io.holdfast.net.server.internal.connection;

import io.holdfast.kv.internal.BinaryWriter;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of operations for one other node, with one batch in flight. A failed batch is
 * never resent: the route closes, drops its queue and reopens with the current subscriptions.
 *
 * <p>Thread-safe. The monitor guards the queue; batches are sent and callbacks run on the event
 * loop, outside it.
 */
final class OutboundRoute {
  private static final Log log = Log.of(OutboundRoute.class);
  private static final long MAX_BYTES = 32L << 20;
  private static final int BATCH_BYTES = 512 << 10;
  private static final int OPERATION_BYTES = 128;
  private static final long LINGER_MILLIS = 10;
  private static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Queued(int bytes, Consumer<BinaryWriter> content) {}

  /** One message for several subscriptions, which crosses the network once. */
  private record Delivery(Message message, List<Long> subscriptions)
      implements Consumer<BinaryWriter> {
    @Override
    public void accept(BinaryWriter out) {
      out.u8(RouteCodec.DELIVER);
      RouteCodec.write(out, message);
      out.list(subscriptions, out::fixed64);
    }
  }

  private final String peer;
  private final ClusterLink link;
  private final ScheduledExecutorService loop;
  private final Consumer<OutboundRoute> onOpen;
  private final LogLimit drops = LogLimit.oncePerSecond(System::nanoTime);
  private final Deque<Queued> queue = new ArrayDeque<>();
  private final Set<Runnable> waiting = new HashSet<>();
  private final CompletableFuture<Void> left = new CompletableFuture<>();
  private Set<Long> backlogged = Set.of();
  private long bytes;
  private boolean flushDue;
  private boolean lingering;
  private boolean leaving;
  private volatile boolean open;

  // Event loop only.
  private boolean inFlight;
  private long sequence = ThreadLocalRandom.current().nextLong();
  private long sentNanos;

  /** Creates a closed route. {@code onOpen} queues this node's subscriptions and claims. */
  OutboundRoute(
      String peer,
      ClusterLink link,
      ScheduledExecutorService loop,
      Consumer<OutboundRoute> onOpen) {
    this.peer = peer;
    this.link = link;
    this.loop = loop;
    this.onOpen = onOpen;
  }

  boolean isOpen() {
    return open;
  }

  /** Queues a change of interest. Unless it is urgent, it waits briefly to share a batch. */
  synchronized void add(boolean urgent, Consumer<BinaryWriter> content) {
    enqueue(new Queued(OPERATION_BYTES, content), urgent);
    if (bytes > 8 * MAX_BYTES) {
      close(); // Changes cannot be dropped one by one.
    }
  }

  /** Queues an operation that carries {@code message}. Returns false if it was dropped. */
  synchronized boolean offer(Message message, Consumer<BinaryWriter> content) {
    if (bytes + message.size() > MAX_BYTES) {
      if (drops.tryAcquire()) {
        log.warn(
            "Dropped {} messages for node {}: more than {} MiB are waiting to be sent",
            1 + drops.drainSuppressed(),
            peer,
            MAX_BYTES >> 20);
      }
      return false;
    }
    return enqueue(new Queued(OPERATION_BYTES + message.size(), content), true);
  }

  private boolean enqueue(Queued operation, boolean urgent) {
    if (!open || leaving) {
      return false;
    }
    queue.add(operation);
    bytes += operation.bytes();
    flushSoon(urgent);
    return true;
  }

  private void flushSoon(boolean urgent) {
    if (urgent && !flushDue) {
      flushDue = true;
      schedule(this::flush, 0);
    } else if (!flushDue && !lingering) {
      lingering = true;
      schedule(this::flush, LINGER_MILLIS);
    }
  }

  private void schedule(Runnable task, long millis) {
    try {
      var _ = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException stopped) {
      open = false;
    }
  }

  /**
   * Returns a stage for the publisher to wait on if the queue holds two batches or more, else null.
   */
  synchronized @Nullable CompletionStage<Void> backlog() {
    if (bytes < 2 * BATCH_BYTES) {
      return null;
    }
    var drained = new CompletableFuture<Void>();
    waiting.add(() -> drained.complete(null));
    return drained;
  }

  /** Sends what is queued, then withdraws this node's interest for good. */
  synchronized CompletableFuture<Void> leave() {
    if (!enqueue(new Queued(1, out -> out.u8(RouteCodec.LEAVE)), true)) {
      left.complete(null);
    }
    leaving = true;
    return left;
  }

  /** Sends the next batch, a ping or the request that opens the route, if due. Event loop only. */
  void flush() {
    if (inFlight || left.isDone()) {
      return;
    }
    boolean opening = !open;
    List<Queued> batch = take(opening || System.nanoTime() - sentNanos >= PING_NANOS);
    if (batch == null) {
      return;
    }
    var out = new BinaryWriter(256);
    out.u8(opening ? RouteCodec.OPEN : RouteCodec.BATCH);
    out.string(link.self());
    out.fixed64(++sequence);
    inFlight = true;
    sentNanos = System.nanoTime();
    var _ =
        CompletableFuture.completedFuture(batch)
            .thenCompose(operations -> {
              operations.forEach(each -> each.content().accept(out));
              return link.send(peer, out.toArray());
            })
            .thenApply(RouteCodec::reader)
            .thenApply(in -> Set.<Long>copyOf(in.list(in::fixed64)))
            .whenComplete((slow, failure) ->
                schedule(() -> completed(opening, slow).forEach(Runnable::run), 0));
  }

  private synchronized @Nullable List<Queued> take(boolean evenIfEmpty) {
    flushDue = false;
    lingering = false;
    var batch = new ArrayList<Queued>();
    for (long rest = bytes - BATCH_BYTES; !queue.isEmpty() && bytes > rest; ) {
      Queued next = queue.remove();
      bytes -= next.bytes();
      batch.add(next);
    }
    return evenIfEmpty || !batch.isEmpty() || !backlogged.isEmpty() ? batch : null;
  }

  /**
   * Records the result of a batch, which failed if {@code slow} is null, and returns the callbacks
   * to run.
   */
  private synchronized List<Runnable> completed(boolean opening, @Nullable Set<Long> slow) {
    boolean urgent = flushDue || !lingering;
    inFlight = false;
    flushDue = false;
    lingering = false;
    if (slow == null) {
      close();
    } else {
      backlogged = slow;
      if (opening) {
        open = true;
        onOpen.accept(this);
      }
    }
    if (leaving && queue.isEmpty()) {
      close();
      left.complete(null);
    } else if (!queue.isEmpty() || !backlogged.isEmpty()) {
      flushSoon(urgent && !queue.isEmpty());
    }
    if (bytes >= BATCH_BYTES) {
      return List.of();
    }
    List<Runnable> callbacks = List.copyOf(waiting);
    waiting.clear();
    return callbacks;
  }

  private void close() {
    open = false;
    queue.clear();
    bytes = 0;
    backlogged = Set.of();
  }

  /** The subscription with a given ID on the other node. */
  final class Subscriber implements Receiver {
    private final long id;

    Subscriber(long id) {
      this.id = id;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An equal message is another publish.
    public boolean deliver(Subscription subscription, Message message) {
      synchronized (OutboundRoute.this) {
        Queued last = queue.peekLast();
        if (last != null && last.content() instanceof Delivery same && same.message() == message) {
          return same.subscriptions().add(id);
        }
        return offer(message, new Delivery(message, new ArrayList<>(List.of(id))));
      }
    }

    @Override
    public boolean isWritable() {
      synchronized (OutboundRoute.this) {
        return bytes < BATCH_BYTES && !backlogged.contains(id);
      }
    }

    @Override
    public void whenWritable(Runnable task) {
      synchronized (OutboundRoute.this) {
        if (isWritable()) {
          later(task);
        } else {
          waiting.add(task);
        }
      }
    }

    @Override
    public void later(Runnable task) {
      schedule(task, 0);
    }

    @Override
    public OutboundRoute route() {
      return OutboundRoute.this;
    }
  }
}
