package io.holdfast.raft.internal.startup;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.link.NettyLink;
import io.holdfast.raft.internal.node.ClusterComparison;
import io.holdfast.raft.internal.node.PeerView;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clusters that dial a node's address, for a node that has no peers to ask. Thread-safe.
 */
final class Callers implements Belonging {
  /** Peers dial at least once a second. */
  private static final Duration LISTEN = Duration.ofMillis(1_500);

  private static final Member FIRST = new Member(1, 0);
  private static final int MAX_VIEWS = 64;
  private static final String REFUSAL =
      "a node that is about to create another cluster has this address: see its log";

  private final BlockingQueue<PeerView> views = new ArrayBlockingQueue<>(MAX_VIEWS);
  private volatile String expecting = "";

  private Callers() {}

  /** Listens on the node's peer port for a while. */
  static Callers await(ClusterOptions cluster, @Nullable LinkTls tls) throws InterruptedException {
    var callers = new Callers();
    var book = new AddressBook(cluster.nodes(), Roster.founding(cluster.nodes()));
    InetSocketAddress address = PeerListenAddress.of(cluster);
    NettyLink link = PeerLinks.open(cluster, tls, FIRST, address, book, callers);
    try {
      // The time counts only once this node has shown that it can answer.
      var own =
          address.getAddress().isAnyLocalAddress()
              ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort())
              : address;
      var _ = FirstInquiry.send(link, own).join();
      Thread.sleep(LISTEN.toMillis());
    } finally {
      link.close();
    }
    return callers;
  }

  /** Returns the ID of a cluster whose hello was addressed to a first node, or an empty string. */
  String expectingFirstNode() {
    return expecting;
  }

  /** Returns what the callers have sent after their rejection. */
  List<PeerView> views() {
    return List.copyOf(views);
  }

  @Override
  public String compareClusters(Endpoint to, String told) {
    String id = ClusterComparison.idIn(told);
    if (!id.isEmpty() && to.getIp().equals(FIRST.endpoint().getIp())) {
      expecting = id;
    }
    return REFUSAL;
  }

  @Override
  public String answer(String inquiry) {
    PeerView view = PeerView.inInquiry(inquiry);
    if (view != null) {
      var _ = views.offer(view);
    }
    return "";
  }

  @Override
  public String told() {
    return "none";
  }

  @Override
  public Verdict hear(Endpoint peer, String told) {
    return new Apart(REFUSAL);
  }
}
