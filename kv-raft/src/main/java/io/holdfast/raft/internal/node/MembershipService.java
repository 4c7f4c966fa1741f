package io.holdfast.raft.internal.node;

import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.raft.internal.cluster.AddressBook;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.cluster.Cluster;
import io.holdfast.raft.internal.cluster.ClusterLog;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.link.Introduction;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.PeersFile;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Persists member list changes and runs periodic membership maintenance for one node. Thread-safe.
 */
public final class MembershipService implements AutoCloseable {
  private static final Log logger = Log.of(MembershipService.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final LogContext spec;
  private final NodeIdentity place;
  private final Cluster cluster;
  private final ServerRelay messages;
  private final PeerPort port;
  private final TwinCheck twins;
  private final Repeating poller;
  private final Repeating diskCheck;

  /** Whether the list on disk has this process's address. It has not during a move. */
  private volatile boolean storedHere;

  public MembershipService(LogContext spec, NodeIdentity place, ClusterLog log) {
    this.spec = spec;
    this.place = place;
    this.cluster =
        new Cluster(
            spec.storage().directory().identity().clusterId(),
            () -> Birth.idIn(spec.storage().directory().birth()),
            place.book(),
            log,
            place.own(),
            spec.scheduler().clock());
    this.messages = new ServerRelay(place, log, cluster);
    place.comparison().attach(log);
    this.port = Objects.requireNonNull(spec.port());
    this.storedHere = isListedHere(place.book().roster());
    this.twins =
        new TwinCheck(
            port.self(),
            new ThisNode(spec, place.book(), port, log),
            spec.scheduler().clock(),
            text -> logger.error("{}", text));
    this.poller =
        new Repeating("run cluster maintenance", spec.scheduler(), POLL_INTERVAL, this::poll);
    this.diskCheck =
        new Repeating(
            "check the speed of the disk", spec.scheduler(), POLL_INTERVAL, cluster::checkDisk);
  }

  private void poll() {
    cluster.look();
    twins.poll();
  }

  public void start() {
    poller.startWithRecovery();
    diskCheck.startWithRecovery();
  }

  public void announce(String address) {
    cluster.announce(address);
  }

  public int size() {
    return place.book().roster().nodes().size();
  }

  public ServerRelay messages() {
    return messages;
  }

  public ClusterControl control() {
    return cluster;
  }

  /** See {@link Cluster#supports}. */
  public boolean supports(int format) {
    return cluster.supports(format);
  }

  /** See {@link Cluster#hasOlderPeer}. */
  public boolean hasOlderPeer() {
    return cluster.hasOlderPeer();
  }

  /** See {@link Cluster#majorityTime}. */
  public @Nullable WallTime majorityTime() {
    return cluster.majorityTime();
  }

  /** See {@link Cluster#runOneRelease}. */
  public CompletableFuture<Boolean> runOneRelease(Set<Member> voters) {
    return cluster.runOneRelease(voters);
  }

  /** Handles a new member list, on the apply thread. */
  public void onMembers(MemberList members) {
    Roster roster = Roster.of(members);
    Roster before = place.book().roster();
    if (place.book().learn(roster)) {
      twins.changed(before, roster);
      logger.info("Cluster member list is now version {}: {}", roster.version(), roster.names());
      spec.scheduler().execute(this::persist);
    }
  }

  private boolean isListedHere(Roster roster) {
    return TwinCheck.listedElsewhere(port.self(), roster) == null;
  }

  /** Persists the latest list. Overlapping updates may write the same list twice. */
  private void persist() {
    Roster roster = place.book().roster();
    boolean listedHere = isListedHere(roster);
    if (storedHere && !listedHere) {
      // With a twin's address on disk, a restart in place would be refused as a copy.
      return;
    }
    try {
      place.peers().write(new PeersFile.Peers(roster.version(), roster.text()));
      storedHere = listedHere;
    } catch (DiskFullException e) {
      logger.warn("Could not cache the member list on disk: {}", e.getMessage());
    }
  }

  void answer(byte[] question, Consumer<byte[]> to) {
    cluster.desk().answer(question, to);
  }

  @Override
  public void close() {
    poller.close();
    diskCheck.close();
    cluster.close();
  }

  private record ThisNode(LogContext spec, AddressBook book, PeerPort port, ClusterLog log)
      implements TwinCheck.Node {
    @Override
    public Roster roster() {
      return book.roster();
    }

    @Override
    public String clusterId() {
      return Birth.idIn(spec.storage().directory().birth());
    }

    @Override
    public boolean isReady() {
      return log.leader() != null && log.isReady();
    }

    @Override
    public boolean reaches(ClusterNode peer) {
      return log.voters().reaches(peer.member());
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      return log.readBarrier();
    }

    @Override
    public CompletableFuture<String> inquire(ClusterNode node) {
      return port.link()
          .inquire(node.unresolved(), Introduction.QUESTION)
          .thenApply(Introduction::detailsIn);
    }
  }
}
