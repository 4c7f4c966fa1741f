package io.holdfast.raft;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.command.LeaseTime;
import io.holdfast.kv.command.Outcome;
import io.holdfast.kv.log.AppliedState;
import io.holdfast.kv.log.ClockPolicy;
import io.holdfast.kv.log.CommandLog;
import io.holdfast.kv.log.MemberList;
import io.holdfast.kv.time.DurationText;
import io.holdfast.raft.engine.ConsensusGroup;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.engine.ReadConfirmation;
import io.holdfast.raft.storage.StorageFaultException;
import io.holdfast.raft.write.LeaseClock;
import io.holdfast.raft.write.WritePath;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft-backed command log that batches commands, persists them on a quorum and applies them in order. <p>A disk failure stops the log before the failing call returns, so nothing that depends on it is acknowledged. In-flight commands fail as indeterminate and later ones as unavailable (guarantee G16). A full disk only rejects writes until space is freed (guarantee G15). <p>Thread-safe. Futures complete on the apply thread, a JRaft thread or, if rejected, the caller's.
 */
final class ReplicatedLog implements CommandLog {
  private static final Logger logger = LoggerFactory.getLogger(ReplicatedLog.class);

  private final LogSpec spec;
  private final Standing standing;
  private final LeaseClock clock;
  private final ReadRounds rounds;
  private final ReadFence fence;
  private final WritePath writes;
  private final AppliedReplica replica;
  private final PeerDesk peerDesk;
  private final StorageView view;
  private final Upkeep upkeep;

  /**
 * Null for a standalone node.
 */
  private final @Nullable NodeCluster cluster;

  /**
 * Set by {@link #join}, before any proposal, read or snapshot.
 */
  private final GroupSeat<ConsensusGroup> seat = new GroupSeat<>(ConsensusGroup::close);

  private final AtomicBoolean closed = new AtomicBoolean();

  private ReplicatedLog(LogSpec spec, AppliedState state) {
    this.spec = spec;
    var settings = spec.settings();
    this.standing = new Standing(spec.group().self(), spec::nameOf);
    this.clock = new LeaseClock(spec.scheduler().clock(), ClockPolicy.LONGEST_STEP);
    this.rounds = new ReadRounds(this::confirm, spec.scheduler(), settings.hold());
    this.fence = new ReadFence(this::isAlone, rounds);
    this.writes =
        new WritePath(
            settings.batches(),
            settings.hold(),
            spec.scheduler(),
            clock,
            new WritingNode(spec, standing, fence, this::group));
    var snapshots =
        new SnapshotRule(settings.snapshotBytes(), settings.snapshotEntries(), this::takeSnapshot);
    var checkpoints = new StateCheckpoints(spec.scheduler());
    var comparison =
        new StateComparison(spec.group().self(), spec::nameOf,
            checkpoints,
            (peer, question, timeout, answer) -> group().ask(peer, question, timeout, answer),
            this::stop,
            spec.listener());
    this.replica =
        new AppliedReplica(
            standing,
            state,
            clock,
            writes,
            spec.hasPeers(),
            this::asked,
            snapshots,
            checkpoints,
            spec.listener(),
            this::stop,
            this::learn,
            this::learnVoters,
            rounds::leaderChanged);
    this.view = new StorageView(spec.storage(), writes);
    this.upkeep =
        new Upkeep(
            spec, clock, writes, standing, replica, comparison, view::sample, this::group, this::stop);
    NodePlace place = spec.place();
    this.cluster =
        place == null
            ? null
            : new NodeCluster(
                spec,
                place,
                new NodeLog(
                    this,
                    standing,
                    replica::appliedIndex,
                    spec.storage().log()::hasRoomAhead,
                    this::group));
    this.peerDesk = new PeerDesk(writes, comparison, cluster);
  }

  private void learn(MemberList members) {
    if (cluster != null) {
      cluster.learn(members);
    }
  }

  private void learnVoters(Set<Member> voters) {
    NodePlace place = spec.place();
    if (place != null) {
      place.book().voting(voters);
    }
  }

  /**
 * Publishes this node's client address to its peers.
 */
  void announce(String address) {
    if (cluster != null) {
      cluster.announce(address);
    }
  }

  /**
 * Returns the cluster controls, or empty for a standalone node.
 */
  Optional<ClusterControl> cluster() {
    return Optional.ofNullable(cluster).map(NodeCluster::control);
  }

  int clusterSize() {
    return Optional.ofNullable(cluster).map(NodeCluster::size).orElse(1);
  }

  /**
 * Opens the log. A standalone node returns after replay. A cluster node does not wait for a leader, since its peers may start later.
 * @throws HoldfastException if startup fails or times out, after closing all resources
 */
  static ReplicatedLog open(LogSpec spec, AppliedState state) {
    var log = new ReplicatedLog(spec, state);
    try {
      log.join();
    } catch (RuntimeException e) {
      spec.link().close();
      spec.storage().close();
      throw e;
    }
    try {
      if (!spec.hasPeers()) {
        log.awaitServing();
      }
      log.upkeep.start();
      if (log.cluster != null) {
        log.cluster.start();
      }
      spec.listener().opened(log.view);
      return log;
    } catch (RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /**
 * Opens the group. Callbacks start here, so construction must be complete.
 */
  private void join() {
    spec.faults().to(this::stop);
    seat.take(
        spec.opener()
            .open(spec.group(), spec.storage().forGroup(), spec.link(), spec.scheduler(), replica));
  }

  private ConsensusGroup group() {
    return Objects.requireNonNull(seat.group(), "the consensus group has not been opened");
  }

  private void awaitServing() {
    Duration wait = spec.settings().openWait();
    try {
      replica.serving().get(wait.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while opening " + spec.description(), e);
    } catch (TimeoutException e) {
      throw new UnavailableException(
          spec.description()
              + " was not ready within " + DurationText.display(wait) + "; log replay may need a longer open timeout",
          e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof HoldfastException known
          ? known
          : new UnavailableException("could not open " + spec.description(), e);
    }
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return told(writes.submit(command));
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command, long bytes) {
    return told(writes.submit(command, bytes));
  }

  /**
 * Notifies the listener if the command was rejected immediately.
 */
  private CompletableFuture<Outcome> told(CompletableFuture<Outcome> answer) {
    if (answer.isCompletedExceptionally()) {
      CompletionStage<Outcome> refused = answer;
      refused.whenComplete(
          (none, why) -> {
            if (why instanceof HoldfastException known
                && !(known instanceof IndeterminateException)) {
              spec.listener().refused(known);
            }
          });
    }
    return answer;
  }

  @Override
  public Optional<HoldfastException> writeRefusal() {
    return Optional.ofNullable(writes.refusal());
  }

  /**
 * Handles a peer request. Never called before the group opens.
 */
  private void asked(byte[] request, Consumer<byte[]> answer) {
    peerDesk.asked(request, answer);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return fence.pass();
  }

  /**
 * Returns whether this node is leader and has always been the only voter. It applies writes before acknowledging them, so its state is then current.
 */
  private boolean isAlone() {
    return standing.leads() && group().isSoleVoter();
  }

  private void confirm(ReadConfirmation confirmation) {
    group().confirmReads(confirmation);
  }

  /**
 * Runs a query between two entries; see {@link ApplyTurn}.
 */
  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return replica.look(look);
  }

  @Override
  public LeaseTime leaseNow() {
    return clock.lastLease();
  }

  @Override
  public Durability durability() {
    return spec.durability();
  }

  /**
 * Requests a snapshot off the apply thread, which JRaft needs to start one. Skipped during startup replay; another will be due soon.
 */
  private void takeSnapshot(Runnable over) {
    spec.scheduler()
        .execute(
            () -> {
              ConsensusGroup joined = seat.group();
              if (joined == null) {
                over.run();
              } else {
                joined.takeSnapshot(over);
              }
            });
  }

  private void stop(HoldfastException cause) {
    if (closed.get() && !(cause instanceof StorageFaultException)) {
      // A task that outlives close() fails on the closed files, which is not a storage fault.
      logger.debug("Ignoring a failure of {} during shutdown", spec.description(), cause);
      return;
    }
    var reason = new StoreClosedException("the store has stopped: " + cause.getMessage(), cause);
    rounds.close();
    // Stop reads first, so that a caller whose write is rejected cannot still read.
    fence.close(reason);
    Runnable answers;
    // If two threads fail at once, neither may continue until acknowledgements are blocked.
    synchronized (this) {
      if (!seat.giveUp(cause)) {
        return;
      }
      answers = writes.stop(reason);
    }
    logger.error("Stopping {}: {}", spec.description(), cause.getMessage(), cause);
    // Run the fatal handler, which may exit the process, before failing the callers.
    try {
      spec.onFatal().accept(cause);
    } finally {
      answers.run();
      if (spec.hasPeers()) {
        // Leave the group so that a working node can become leader.
        spec.scheduler().execute(seat::leave);
      }
    }
  }

  /**
 * Waits briefly for pending writes, then closes the group and the storage.
 */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    var reason = new StoreClosedException("the store is closed; open it again");
    upkeep.close();
    if (cluster != null) {
      cluster.close();
    }
    drain(reason);
    writes.stop(reason).run();
    rounds.close();
    fence.close(reason);
    seat.leave();
    spec.link().close();
    spec.storage().close();
    spec.listener().closed();
  }

  private void drain(UnavailableException reason) {
    try {
      writes.drain(reason, spec.settings().closeWait());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
