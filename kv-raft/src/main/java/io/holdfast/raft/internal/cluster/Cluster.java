package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements cluster administration on one node. Thread-safe. */
public final class Cluster implements ClusterControl {
  private static final Log logger = Log.of(Cluster.class);

  private final String directories;
  private final Supplier<String> id;
  private final AddressBook book;
  private final ClusterLog log;
  private final MemberListUpdater edits;
  private final PeerClient peerClient;
  private final PeerClocks clocks;
  private final Reconciler reconciler;
  private final ClusterDesk desk;
  private final PendingRemovals removals;
  private final DiskLeaderTransfer diskTransfer;
  private final SlowDiskStepDown stepDown;

  /**
   * Creates the cluster controls.
   *
   * @param directories the ID shared by the members' directories
   * @param id supplies the cluster ID chosen at bootstrap
   * @param ownAddress the configured peer address, or null to use the member list
   */
  public Cluster(
      String directories,
      Supplier<String> id,
      AddressBook book,
      ClusterLog log,
      @Nullable InetSocketAddress ownAddress,
      Clock clock) {
    this.directories = directories;
    this.id = id;
    this.book = book;
    this.log = log;
    this.edits = new MemberListUpdater(book, log);
    this.peerClient = new PeerClient(log);
    Predicate<Member> connected = peer -> !isFormerSelf(peer) && log.voters().reaches(peer);
    this.clocks = new PeerClocks(clock, connected, peerClient::send);
    this.reconciler = new Reconciler(book, log, edits, peerClient, ownAddress);
    this.desk = new ClusterDesk(log, edits, reconciler::voters, reconciler::coming, clock);
    this.removals = new PendingRemovals(log, peerClient, desk);
    this.diskTransfer = new DiskLeaderTransfer(book, log, peerClient, desk);
    this.stepDown = new SlowDiskStepDown(book, log, peerClient);
  }

  /**
   * Steps down if the leader's disk is slow. Call a few times a second, from one thread at a time,
   * and apart from {@link #look}, which can block with the disk.
   */
  public void checkDisk() {
    stepDown.poll();
  }

  /** Runs membership maintenance. Call a few times a second, from one thread at a time. */
  public void look() {
    // Stay connected to all peers, so that any node can report cluster status.
    for (Member member : book.members()) {
      if (!member.equals(log.self())) {
        log.voters().reaches(member);
      }
    }
    clocks.poll(peers());
    diskTransfer.poll();
    reconciler.poll();
    removals.poll();
  }

  /** Fails pending removals. Call after the last {@link #look}. */
  public void close() {
    removals.close();
  }

  /** Publishes this node's client address to its peers. */
  public void announce(String address) {
    desk.announce(address);
  }

  /** Returns the handler for membership requests from peers. */
  public ClusterDesk desk() {
    return desk;
  }

  /** Returns whether this node is the leader. */
  public boolean isLeader() {
    return log.leads();
  }

  /** Returns the smallest maximum heap of all members and voters. Fails if one is unreachable. */
  public CompletableFuture<Long> smallestHeap() {
    CompletableFuture<Long> smallest =
        CompletableFuture.completedFuture(Runtime.getRuntime().maxMemory());
    for (Member peer : peers()) {
      smallest = smallest.thenCombine(heapOf(peer), Math::min);
    }
    return smallest;
  }

  /**
   * Returns whether the last answer of every member and voter was that it reads a format of this
   * release. This works while a node is down.
   */
  public boolean supports(int format) {
    return format <= Command.Compact.FORMAT || clocks.allReport(peers());
  }

  /** Returns whether a peer has answered that it lacks this release's newest format. */
  public boolean hasOlderPeer() {
    return clocks.anyIsOlder();
  }

  /**
   * Returns the latest time that the clocks of a majority of the voters have reached, or null if
   * too few are known or this node is not leader. Never blocks.
   */
  public @Nullable WallTime majorityTime() {
    return clocks.majorityTime(log.self(), log.voters().logged());
  }

  /** Returns whether all {@code voters} respond, and run this node's release. Never fails. */
  public CompletableFuture<Boolean> runOneRelease(Set<Member> voters) {
    List<Member> others = voters.stream().filter(each -> !each.equals(log.self())).toList();
    String own = desk.health().release();
    return peerClient
        .health(others)
        .thenApply(all ->
            all.size() == others.size()
                && all.values().stream().allMatch(each -> each.release().equals(own)));
  }

  /** A healed node would dial itself for the voter that it replaces. */
  private boolean isFormerSelf(Member peer) {
    return peer.number() == log.self().number() && peer.incarnation() < log.self().incarnation();
  }

  private Set<Member> peers() {
    var peers = new HashSet<>(book.members());
    peers.addAll(book.voters());
    peers.remove(log.self());
    return peers;
  }

  private CompletableFuture<Long> heapOf(Member peer) {
    return peerClient
        .send(peer, new PeerQuestion.GetHeap())
        .thenApply(answer -> {
          if (answer instanceof Answer.Heap heap) {
            return heap.bytes();
          }
          throw new UnavailableException("node " + log.nameOf(peer) + " did not report its heap");
        });
  }

  @Override
  public CompletableFuture<ClusterStatus> status() {
    Roster roster = book.roster();
    var others = new ArrayList<>(roster.members());
    others.remove(log.self());
    return peerClient
        .health(others)
        .thenApply(told -> {
          var all = new HashMap<>(told);
          if (roster.members().contains(log.self())) {
            all.put(log.self(), desk.health());
          }
          return StatusAssembler.of(id.get(), roster, all);
        });
  }

  @Override
  public CompletableFuture<String> add(String name, String address) {
    return begin(() -> {
      ClusterNode.checkName(name);
      InetSocketAddress at = PeerAddress.parse("node '" + name + "'", address);
      return edits
          .edit(now -> now.with(name, at))
          .thenApply(roster -> {
            logger.info("Adding node {} at {} to the cluster", name, address);
            return token(roster, name);
          });
    });
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    return begin(() ->
        edits
            .read()
            .thenCompose(fresh -> status())
            .thenCompose(status -> {
              var removal = new RemovalCheck(status, name);
              return edits.edit(removal::from).thenCompose(left -> departure(removal));
            }));
  }

  /**
   * Waits for the node to lose its vote, unless it is this node, which its peers stop responding
   * to.
   */
  private CompletableFuture<Void> departure(RemovalCheck removal) {
    logger.info("Removing node {} from the cluster", removal.name());
    return removal.number() == log.self().number()
        ? CompletableFuture.completedFuture(null)
        : removals.of(removal.number());
  }

  @Override
  public CompletableFuture<Void> transfer(String name) {
    return begin(() ->
        edits
            .read()
            .thenCompose(roster -> {
              Member to = roster.require(name).member();
              Member leader = log.leader();
              if (leader == null) {
                throw new UnavailableException("the cluster has no leader: try again");
              }
              return leader.equals(log.self())
                  ? desk.transferLeadership(to)
                  : peerClient.send(leader, new PeerQuestion.LetLead(to));
            })
            .thenAccept(answer -> {
              if (answer instanceof Answer.Refused refused) {
                throw refused.forGood()
                    ? new InvalidArgumentException(refused.why())
                    : new UnavailableException(refused.why());
              }
            }));
  }

  @Override
  public CompletableFuture<String> heal(String name) {
    return begin(() ->
        status()
            .thenCompose(status -> {
              requireStopped(status, name);
              return edits.edit(now -> now.renewed(name));
            })
            .thenApply(roster -> {
              logger.info("Replacing node {}", name);
              return token(roster, name);
            }));
  }

  private static void requireStopped(ClusterStatus status, String name) {
    for (NodeStatus node : status.nodes()) {
      if (node.name().equals(name) && node.answers()) {
        throw new InvalidArgumentException(
            "cannot heal node '%s' while it is running: stop it first to replace it"
                .formatted(name));
      }
    }
  }

  private String token(Roster roster, String name) {
    int number = roster.require(name).member().number();
    return new JoinToken(directories, id.get(), number, roster).text();
  }

  private interface Step<T> {
    CompletableFuture<T> begin();
  }

  private static <T> CompletableFuture<T> begin(Step<T> step) {
    try {
      return step.begin();
    } catch (HoldfastException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
