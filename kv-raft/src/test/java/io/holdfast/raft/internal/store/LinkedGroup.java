package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.QuietReplica;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.link.LinkOptions;
import io.holdfast.raft.internal.link.NettyLink;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Fsync;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three nodes of a consensus group in this JVM, each with its own files, over TCP. */
final class LinkedGroup implements AutoCloseable {
  /** The server's default. */
  private static final Duration ELECTION = Duration.ofMillis(1500);

  private static final long MAX_ENTRY_BYTES = 16 << 20;

  /** Outlasts many elections. */
  static final long LONG_SECONDS = 30;

  private final Path folder;
  private final UnaryOperator<InetSocketAddress> way;
  private final Map<Endpoint, InetSocketAddress> addresses = new ConcurrentHashMap<>();
  private final BlockingQueue<Leading> leaders = new LinkedBlockingQueue<>();
  private final List<Node> nodes = new ArrayList<>();

  /** A node and the term in which it leads. */
  record Leading(Node node, long term) {}

  /**
   * Starts the nodes.
   *
   * @param way maps a node's listen address to the address that the others dial
   */
  LinkedGroup(Path folder, UnaryOperator<InetSocketAddress> way) {
    this.folder = folder;
    this.way = way;
    for (int number = 1; number <= 3; number++) {
      nodes.add(new Node(number));
    }
    nodes.forEach(Node::join);
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /** Waits for the next leader. */
  Leading leader() throws InterruptedException {
    Leading next = leaders.poll(LONG_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("nobody leads");
    }
    return next;
  }

  static List<String> write(Leading by, int first, int count) throws Exception {
    var written = IntStream.range(first, first + count).mapToObj(i -> "entry " + i).toList();
    for (String entry : written) {
      var proposal = new Asked();
      by.node().propose(by.term(), entry, proposal);
      assertEquals("committed", proposal.end.get(LONG_SECONDS, TimeUnit.SECONDS));
    }
    return written;
  }

  /** Returns whether no leader has been elected since the last call of {@link #leader}. */
  boolean keptItsLeader() {
    return leaders.isEmpty();
  }

  @Override
  public void close() {
    nodes.forEach(Node::close);
  }

  /** The outcome of an entry. */
  static final class Asked implements Proposal {
    final CompletableFuture<String> end = new CompletableFuture<>();

    @Override
    public void committed() {
      end.complete("committed");
    }

    @Override
    public void failed(Supplier<? extends HoldfastException> cause) {
      end.complete("failed");
    }
  }

  /** One node; what it has applied can be looked at from any thread. */
  final class Node extends QuietReplica {
    private final int number;
    private final NodeStorage storage;
    private final NettyLink link;
    private final List<String> applied = Collections.synchronizedList(new ArrayList<>());
    private @Nullable ConsensusGroup group;

    Node(int number) {
      this.number = number;
      var identity = new DataDirectory.Identity("cluster", "node-" + number, 0);
      this.storage =
          NodeStorage.open(
              DataDirectory.open(folder.resolve("n" + number), identity), Fsync.SYNC, fault -> {});
      var self = new Endpoint("node-" + number, 0);
      this.link =
          NettyLink.open(
              LinkOptions.of(
                  "cluster",
                  self,
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                  addresses::get));
      addresses.put(self, way.apply(link.address()));
    }

    private void join() {
      var members = IntStream.rangeClosed(1, 3).mapToObj(each -> new Member(each, 0)).toList();
      var settings =
          new GroupSettings(
              "linked-" + folder.getFileName().toString().replaceAll("[^a-zA-Z0-9]", ""),
              members.get(number - 1),
              members,
              ELECTION,
              MAX_ENTRY_BYTES);
      group = EngineGroup.open(settings, storage.forGroup(), link, Runnable::run, this);
    }

    Node again() {
      var back = new Node(number);
      nodes.add(back);
      back.join();
      return back;
    }

    List<String> applied() {
      synchronized (applied) {
        return List.copyOf(applied);
      }
    }

    void propose(long term, String entry, Proposal proposal) {
      group().propose(term, entry.getBytes(StandardCharsets.UTF_8), proposal);
    }

    /** Returns whether it has accepted the leader's commit index, and has the entries up to it. */
    boolean learnsFrom(Leading leading) {
      return group()
          .learnCommitted(
              new Member(leading.node().number, 0),
              leading.term(),
              leading.node().group().committed());
    }

    /** Starts to remove this node, which leads, from the voters. */
    void removeItself() {
      var voters = group().voters().orElseThrow();
      var others = new HashSet<>(voters.now());
      others.remove(new Member(number, 0));
      voters.change(others, reason -> {});
    }

    void confirm() throws Exception {
      var confirmed = new CompletableFuture<Void>();
      group()
          .confirmReads(
              new ReadConfirmation() {
                @Override
                public void confirmed() {
                  confirmed.complete(null);
                }

                @Override
                public void failed(Supplier<UnavailableException> cause) {
                  confirmed.completeExceptionally(cause.get());
                }
              });
      confirmed.get(LONG_SECONDS, TimeUnit.SECONDS);
    }

    private ConsensusGroup group() {
      if (group == null) {
        throw new IllegalStateException(this + " has not joined");
      }
      return group;
    }

    void close() {
      if (group != null) {
        group.close();
        group = null;
        storage.close();
      }
      link.close();
    }

    @Override
    public void apply(long index, long term, ByteBuffer entry, @Nullable Proposal own) {
      applied.add(StandardCharsets.UTF_8.decode(entry.duplicate()).toString());
    }

    @Override
    public boolean refused(Proposal own) {
      return false;
    }

    @Override
    public void leading(long term) {
      leaders.add(new Leading(this, term));
    }

    @Override
    public AppliedState.Captured capture() {
      throw new UnsupportedOperationException("no snapshots here");
    }

    @Override
    public String toString() {
      return "node " + number;
    }
  }
}
