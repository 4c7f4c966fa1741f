package io.holdfast.raft.internal.store;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.kv.internal.engine.command.CommandCodec;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.LogEntryCodec;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.link.ForwardingLink;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import io.holdfast.raft.internal.write.OwnBatch;
import io.holdfast.testkit.Eventually;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Opens groups that answer each other after 40 ms, and counts what overlaps. Thread-safe. */
final class DistantPeers implements ConsensusGroup.Opener, AutoCloseable {
  private static final long ROUND_TRIP_NANOS = Duration.ofMillis(40).toNanos();

  /** Two can also be seen without overlap, at the moment when one replaces the other. */
  private static final int OVERLAPPING = 3;

  private final ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
  private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
  private final AtomicInteger batches = new AtomicInteger();
  private final AtomicInteger appends = new AtomicInteger();
  private volatile int leader = 1;
  private volatile int isolated;

  /** Returns the node that last became leader. */
  int leader() {
    return leader;
  }

  /** Cuts off a node, or none if the number is 0. */
  void isolate(int number) {
    isolated = number;
  }

  /** Limits the rate of the entries that reach a node. */
  void throttle(int number, long bytesPerSecond) {
    nodes.get(number).bytesPerSecond = bytesPerSecond;
  }

  /** Returns the number of requests with entries that wait for a node's disk or link. */
  int unansweredAppends(int number) {
    return nodes.get(number).unanswered.get();
  }

  /** Waits until more batches and appends to one follower have overlapped. */
  void awaitOverlap() throws Exception {
    var counts = Map.of("batches", batches, "appends", appends);
    counts.values().forEach(count -> count.set(0));
    for (var each : counts.entrySet()) {
      Eventually.until(
          TestCluster.LONG, "overlapping " + each.getKey(), () -> each.getValue().get() >= 10);
    }
  }

  @Override
  public ConsensusGroup open(
      GroupSettings settings,
      GroupStorage storage,
      PeerLink link,
      Executor background,
      Replica replica) {
    var node = new Node(settings.self().number(), link, storage.log());
    nodes.put(node.number, node);
    return ConsensusGroups.open(settings, storage, node, background, node.observe(replica));
  }

  @Override
  public void close() {
    network.shutdownNow();
  }

  private static void count(AtomicInteger overlaps, int inFlight) {
    if (inFlight >= OVERLAPPING) {
      overlaps.incrementAndGet();
    }
  }

  private final class Node implements ForwardingLink {
    private final int number;
    private final PeerLink link;
    private final SegmentedLog log;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final AtomicLong freeAt = new AtomicLong(System.nanoTime());
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    Node(int number, PeerLink link, SegmentedLog log) {
      this.log = log;
      this.number = number;
      this.link = link;
    }

    Replica observe(Replica target) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            before(method.getName(), arguments);
            try {
              return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
          };
      return (Replica)
          Proxy.newProxyInstance(
              Replica.class.getClassLoader(), new Class<?>[] {Replica.class}, handler);
    }

    private void before(String method, Object[] arguments) {
      if (method.equals("leading")) {
        leader = number;
      } else if (method.equals("apply") && arguments[3] instanceof OwnBatch) {
        var unapplied = LongStream.rangeClosed((long) arguments[0], log.lastIndex());
        count(batches, (int) unapplied.filter(this::isOwnBatch).count());
      }
    }

    private boolean isOwnBatch(long index) {
      LogRecord entry = log.read(index);
      return entry != null
          && entry.kind() == LogEntryCodec.DATA
          && CommandCodec.decode(ByteBuffer.wrap(entry.data())).origin() == null;
    }

    @Override
    public PeerLink link() {
      return link;
    }

    @Override
    public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
        throws RemotingException {
      if (isolated == number || isolated == Member.at(peer).number()) {
        throw new RemotingException("dropped by the test");
      }
      link.send(peer, request, callback, timeout);
    }

    @Override
    public void receive(Message request, Consumer<Message> answer, PeerRequests handler) {
      Consumer<Message> arrival = track(request).andThen(answer);
      handler.handle(
          request,
          reply -> {
            long transfer = hasEntries(request) ? transferNanos(request) : 0;
            after(ROUND_TRIP_NANOS + transfer, () -> arrival.accept(reply));
          });
    }

    /** Counts a request as in flight until the result is called. */
    private Consumer<Message> track(Message request) {
      if (hasEntries(request)) {
        count(appends, unanswered.incrementAndGet());
        return reply -> unanswered.decrementAndGet();
      }
      return reply -> {};
    }

    private static boolean hasEntries(Message request) {
      return request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0;
    }

    private long transferNanos(Message request) {
      long now = System.nanoTime();
      long own = TimeUnit.SECONDS.toNanos(request.getSerializedSize()) / bytesPerSecond;
      return freeAt.updateAndGet(free -> Math.max(free, now) + own) - now;
    }

    private void after(long nanos, Runnable task) {
      var _ = network.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }
  }
}
