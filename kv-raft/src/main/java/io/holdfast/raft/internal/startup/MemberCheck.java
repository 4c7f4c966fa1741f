package io.holdfast.raft.internal.startup;

import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.link.Belonging;
import io.holdfast.raft.internal.link.Introduction;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.raft.internal.node.ClusterComparison;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds what the member list knows to the handshake check. Thread-safe. */
public final class MemberCheck implements Belonging {
  private final Belonging check;
  private final AddressBook book;
  private final DataDirectory directory;
  private final ClusterOptions cluster;
  private final JoinWatch watch;
  private final ClusterComparison comparison;

  /** Wraps {@code check}. {@code stop} receives a {@code JoinRequiredException}. */
  public MemberCheck(
      Belonging check,
      NodeIdentity place,
      DataDirectory directory,
      ClusterOptions cluster,
      @Nullable LinkTls tls,
      Consumer<HoldfastException> stop) {
    this.check = check;
    this.book = place.book();
    this.comparison = place.comparison();
    this.directory = directory;
    this.cluster = cluster;
    this.watch =
        new JoinWatch(
            () -> Rejoining.inquire(cluster, tls, directory.stamp()) != null,
            stop,
            check::superseded);
  }

  @Override
  public String answer(String inquiry) {
    if (inquiry.startsWith(Introduction.QUESTION)) {
      comparison.inquired(inquiry);
      return details();
    }
    return Rejoining.answer(inquiry, directory, book.roster());
  }

  @Override
  public @Nullable String compareClusters(Endpoint to, String told) {
    return comparison.compare(check.told(), told);
  }

  @Override
  public String details() {
    return comparison.details();
  }

  @Override
  public void rejectedBy(String details) {
    comparison.rejectedBy(details);
  }

  @Override
  public void superseded() {
    if (Rejoining.inquires(cluster) && Rejoining.isUnused(directory)) {
      watch.start();
    } else {
      check.superseded();
    }
  }

  @Override
  public boolean isJoinPending(String told) {
    return watch.isPending()
        || (Birth.isAwaited(told)
            && book.roster().nodes().stream()
                .anyMatch(node -> node.claim() == 0 && node.member().incarnation() > 0));
  }

  @Override
  public String told() {
    return check.told();
  }

  @Override
  public Verdict hear(Endpoint peer, String identity) {
    return check.hear(peer, identity);
  }

  @Override
  public String nameOf(Endpoint node) {
    return book.nameOf(node);
  }
}
