package io.holdfast.raft.internal.node;

import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.ClusterLog;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.storage.DataDirectory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes this node to others, and recognizes the nodes of other clusters. Thread-safe. */
public final class ClusterComparison {
  private final Member self;
  private final AddressBook book;
  private final DataDirectory directory;
  private final OtherClusters others = new OtherClusters(Clock.SYSTEM);
  private volatile @Nullable ClusterLog log;

  ClusterComparison(Member self, AddressBook book, DataDirectory directory) {
    this.self = self;
    this.book = book;
    this.directory = directory;
  }

  /** Supplies the leader. The transport opens before the log. */
  void attach(ClusterLog opened) {
    log = opened;
  }

  /** Describes the nodes of other clusters that were in contact within the last 10 s. */
  List<String> otherClusters() {
    return others.recent();
  }

  /** Returns the cluster ID in a hello, which may be malformed, or an empty string. */
  public static String idIn(String told) {
    return told.matches("begun [\\w-]+") ? Birth.idIn(told) : "";
  }

  /** Returns the reason to reject a hello, if both clusters have an ID and these differ. */
  public @Nullable String compare(String own, String told) {
    String ours = idIn(own);
    String theirs = idIn(told);
    if (ours.isEmpty() || theirs.isEmpty() || ours.equals(theirs)) {
      return null;
    }
    return ("the peer belongs to cluster %s and this node to %s: check the addresses and data"
            + " directories of both, and delete neither before you know which cluster has the current data")
        .formatted(theirs, ours);
  }

  public String details() {
    PeerView own = view();
    return own == null ? "" : own.text();
  }

  public void inquired(String inquiry) {
    PeerView theirs = PeerView.inInquiry(inquiry);
    if (theirs != null) {
      met(theirs);
    }
  }

  public void rejectedBy(String details) {
    PeerView theirs = PeerView.parse(details);
    if (theirs != null) {
      met(theirs);
    }
  }

  /** Ignores an unrelated cluster that has only taken over an address. */
  private void met(PeerView theirs) {
    PeerView own = view();
    if (own == null
        || !(own.listsAtItsAddress(theirs.node()) || theirs.listsAtItsAddress(own.node()))) {
      return;
    }
    // Copies of a recovered directory share their ID if an earlier release has started them.
    boolean twin =
        theirs.node().member().equals(self) && !theirs.node().name().equals(own.node().name());
    if (twin || !theirs.cluster().equals(own.cluster())) {
      others.met(theirs.describe());
    }
  }

  /** Returns null before the cluster has an ID, and after this node's removal. */
  private @Nullable PeerView view() {
    String id = idIn(directory.birth());
    Roster roster = book.roster();
    ClusterNode node = roster.node(self.number()).orElse(null);
    if (id.isEmpty() || node == null) {
      return null;
    }
    ClusterLog opened = log;
    Member leader = opened == null ? null : opened.leader();
    // A restarted node may not know the voters until it has a leader.
    Set<Member> voters = book.voters().isEmpty() ? roster.members() : book.voters();
    return new PeerView(
        id,
        node,
        leader == null ? 0 : leader.number(),
        voters.stream().map(Member::number).collect(Collectors.toUnmodifiableSet()),
        roster);
  }
}
