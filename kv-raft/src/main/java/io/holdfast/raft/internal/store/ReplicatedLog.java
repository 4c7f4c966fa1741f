package io.holdfast.raft.internal.store;

import io.holdfast.kv.Capabilities.Durability;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.StoreClosedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.engine.log.ClockPolicy;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.internal.apply.AppliedReplica;
import io.holdfast.raft.internal.apply.LeaderState;
import io.holdfast.raft.internal.apply.SnapshotTrigger;
import io.holdfast.raft.internal.apply.StateCheckpoints;
import io.holdfast.raft.internal.apply.StateComparison;
import io.holdfast.raft.internal.cluster.JoinRequiredException;
import io.holdfast.raft.internal.disk.SampledStorageView;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import io.holdfast.raft.internal.history.HistoryCheckedLink;
import io.holdfast.raft.internal.history.HistoryGuard;
import io.holdfast.raft.internal.node.ClusterLogAdapter;
import io.holdfast.raft.internal.node.GroupHandle;
import io.holdfast.raft.internal.node.LogContext;
import io.holdfast.raft.internal.node.MaintenanceTasks;
import io.holdfast.raft.internal.node.MembershipService;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.node.PeerRequestDispatcher;
import io.holdfast.raft.internal.node.ProgressMonitor;
import io.holdfast.raft.internal.node.WritePathAdapter;
import io.holdfast.raft.internal.read.LeaderContact;
import io.holdfast.raft.internal.read.ReadBarrier;
import io.holdfast.raft.internal.read.ReadIndexRetrier;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.HistoryFile;
import io.holdfast.raft.internal.storage.Shortage;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.raft.internal.write.LeaseClock;
import io.holdfast.raft.internal.write.WritePath;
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

/**
 * A Raft-backed command log that batches commands, persists them on a quorum and applies them in
 * order.
 *
 * <p>A disk failure stops the log before the failing call returns, so nothing that depends on it is
 * acknowledged. In-flight commands fail as indeterminate and later ones as unavailable (guarantee
 * G16). A full disk only rejects writes until space is freed (guarantee G15).
 *
 * <p>Thread-safe. Futures complete on the apply thread, a JRaft thread or, if rejected, the
 * caller's.
 */
final class ReplicatedLog implements CommandLog {
  private static final Log logger = Log.of(ReplicatedLog.class);

  private final LogContext context;
  private final LeaderState leaderState;
  private final LeaseClock clock;
  private final ReadIndexRetrier rounds;
  private final ReadBarrier barrier;
  private final LeaderContact contact;
  private final WritePath writes;
  private final AppliedReplica replica;
  private final HistoryGuard history;
  private final PeerRequestDispatcher dispatcher;
  private final SampledStorageView view;
  private final MaintenanceTasks maintenance;

  /** Null for a standalone node. */
  private final @Nullable MembershipService cluster;

  /** Set by {@link #join}, before any proposal, read or snapshot. */
  private final GroupHandle<ConsensusGroup> groupHandle = new GroupHandle<>(ConsensusGroup::close);

  private final AtomicBoolean closed = new AtomicBoolean();

  /** Set if an error has kept a stop from being reported. Guarded by this object. */
  private boolean stopInterrupted;

  private ReplicatedLog(LogContext context, AppliedState state) {
    this.context = context;
    var settings = context.settings();
    this.leaderState = new LeaderState(context.group().self(), context::nameOf);
    this.clock = new LeaseClock(context.scheduler().clock(), ClockPolicy.LONGEST_STEP);
    this.rounds = new ReadIndexRetrier(this::confirm, context.scheduler(), settings.leaderWait());
    this.barrier = new ReadBarrier(this::isSoleLeader, rounds);
    this.contact =
        new LeaderContact(barrier::await, context.scheduler(), settings.electionTimeout());
    this.writes =
        new WritePath(
            settings.batches(),
            settings.leaderWait(),
            context.scheduler(),
            clock,
            new WritePathAdapter(context, leaderState, barrier, this::group, this::membership));
    var snapshots =
        new SnapshotTrigger(
            settings.snapshotBytes(), settings.snapshotEntries(), this::takeSnapshot);
    var checkpoints = new StateCheckpoints(context.scheduler());
    var comparison =
        new StateComparison(
            context.group().self(),
            context::nameOf,
            checkpoints,
            (peer, question, timeout, answer) -> group().ask(peer, question, timeout, answer),
            voters -> Objects.requireNonNull(membership()).runOneRelease(voters),
            this::stop,
            context.listener());
    DataDirectory directory = context.storage().directory();
    this.history =
        new HistoryGuard(
            new HistoryFile(directory.voteFolder(), directory.scope(context.faults())),
            context.storage().log().lastIndex(),
            this::stop);
    this.replica =
        new AppliedReplica(
            leaderState,
            state,
            clock,
            writes,
            context.hasPeers(),
            groupHandle::group,
            this::asked,
            snapshots,
            checkpoints,
            history,
            context.listener(),
            new AppliedReplica.Callbacks(
                this::stop, this::learn, this::learnVoters, rounds::leaderChanged));
    this.view = new SampledStorageView(context.storage(), writes, context.syncs());
    this.maintenance =
        new MaintenanceTasks(
            context,
            clock,
            writes,
            leaderState,
            replica,
            comparison,
            new ProgressMonitor(context, leaderState, replica, contact),
            this::visitDisk,
            this::group,
            this::stop);
    NodeIdentity identity = context.identity();
    this.cluster =
        identity == null
            ? null
            : new MembershipService(
                context,
                identity,
                new ClusterLogAdapter(
                    this,
                    leaderState,
                    replica::appliedIndex,
                    () -> context.storage().log().hasRoomAhead() && !replica.isDiskFull(),
                    barrier::hasCaughtUp,
                    context.syncs(),
                    this::group));
    this.dispatcher = new PeerRequestDispatcher(writes, comparison, cluster);
  }

  private @Nullable MembershipService membership() {
    return cluster;
  }

  private void visitDisk() {
    view.sample();
    history.flush();
  }

  private void learn(MemberList members) {
    if (cluster != null) {
      cluster.onMembers(members);
    }
  }

  private void learnVoters(Set<Member> voters) {
    NodeIdentity identity = context.identity();
    if (identity != null) {
      identity.book().voting(voters);
    }
  }

  /** Publishes this node's client address to its peers. */
  void announce(String address) {
    if (cluster != null) {
      cluster.announce(address);
    }
  }

  /** Returns the cluster controls, or empty for a standalone node. */
  Optional<ClusterControl> cluster() {
    return Optional.ofNullable(cluster).map(MembershipService::control);
  }

  Optional<ClusterLink> serverLink() {
    return Optional.ofNullable(cluster).map(MembershipService::messages);
  }

  int clusterSize() {
    return Optional.ofNullable(cluster).map(MembershipService::size).orElse(1);
  }

  /**
   * Opens the log. A standalone node returns after replay. A cluster node does not wait for a
   * leader, since its peers may start later.
   *
   * @throws HoldfastException if startup fails or times out, after closing all resources
   */
  static ReplicatedLog open(LogContext context, AppliedState state) {
    ReplicatedLog log = null;
    try {
      log = new ReplicatedLog(context, state);
      log.join();
    } catch (RuntimeException e) {
      if (log != null) {
        log.writes.stop(new StoreClosedException("the store could not be opened")).run();
      }
      context.link().close();
      context.storage().close();
      throw e;
    }
    try {
      if (!context.hasPeers()) {
        log.awaitServing();
      }
      context.disk().start(log.replica);
      log.maintenance.start();
      if (log.cluster != null) {
        log.cluster.start();
        log.contact.start();
      }
      context.listener().opened(log.view);
      return log;
    } catch (RuntimeException e) {
      log.close();
      throw e;
    }
  }

  /** Opens the group. Callbacks start here, so construction must be complete. */
  private void join() {
    context.faults().setListener(this::stop);
    groupHandle.set(
        context
            .opener()
            .open(
                context.group(),
                context.storage().forGroup(),
                new HistoryCheckedLink(context.link(), history),
                context.scheduler(),
                replica));
  }

  private ConsensusGroup group() {
    return Objects.requireNonNull(groupHandle.group(), "the consensus group has not been opened");
  }

  /** Waits for as long as replay advances. */
  private void awaitReplay(Duration wait)
      throws InterruptedException, ExecutionException, TimeoutException {
    while (true) {
      long before = replica.appliedIndex();
      try {
        replica.serving().get(wait.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        if (!replica.isRestoring() && replica.appliedIndex() == before) {
          throw e;
        }
        logger.info(
            "Still loading: applied log entry {} of {}", replica.appliedIndex(), view.lastIndex());
      }
    }
  }

  private void awaitServing() {
    if (!group().isSoleVoter()) {
      throw new DirectoryRefusedException(
          ("%s belongs to a cluster: start it with its cluster settings or, if a majority "
                  + "of the nodes is lost for good, run 'holdfast recover'")
              .formatted(view.directory()));
    }
    Duration wait = context.settings().openWait();
    try {
      awaitReplay(wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while opening " + context.description(), e);
    } catch (TimeoutException e) {
      throw new UnavailableException(
          context.description()
              + " made no progress replaying its log for "
              + DurationText.display(wait)
              + "; check the disk and the heap size",
          e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof HoldfastException known
          ? known
          : new UnavailableException("could not open " + context.description(), e);
    }
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command) {
    return reportRejection(writes.submit(command));
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command, long bytes) {
    return submit(command, bytes, Sender.LOCAL);
  }

  @Override
  public CompletableFuture<Outcome> submit(Command command, long bytes, Sender sender) {
    return reportRejection(writes.submit(command, bytes, sender));
  }

  /** Notifies the listener if the command was rejected immediately. */
  private CompletableFuture<Outcome> reportRejection(CompletableFuture<Outcome> answer) {
    if (answer.isCompletedExceptionally()) {
      CompletionStage<Outcome> refused = answer;
      refused.whenComplete((none, why) -> {
        if (why instanceof HoldfastException known && !(known instanceof IndeterminateException)) {
          context.listener().refused(known);
        }
      });
    }
    return answer;
  }

  @Override
  public Optional<HoldfastException> writeRefusal() {
    HoldfastException refusal = writes.refusal();
    if (refusal == null
        && cluster != null
        && !leaderState.isLeader()
        && context.syncs().isStalled()) {
      // A follower answers only what it has stored, so its clients should use another node.
      refusal = new UnavailableException("this node's disk is not responding; use another node");
    }
    return Optional.ofNullable(refusal == null ? contact.refusal() : refusal);
  }

  @Override
  public boolean isIsolated() {
    return contact.isIsolated();
  }

  @Override
  public boolean isIsolatedByFullDisk() {
    return replica.isDiskFull() && isIsolated() && clusterSize() > 1;
  }

  @Override
  public boolean hasPeers() {
    return context.hasPeers();
  }

  @Override
  public boolean supportsFormat(int format) {
    // A node that has restarted cannot ask a peer that is down, but its log may show the answer.
    return cluster == null
        || cluster.supports(format)
        || (format == Command.Write.AUTHOR_FORMAT
            && replica.hasAppliedAuthor()
            && !cluster.hasOlderPeer());
  }

  /** Handles a peer request. Never called before the group opens. */
  private void asked(byte[] request, Consumer<byte[]> answer) {
    dispatcher.asked(request, answer);
  }

  @Override
  public CompletableFuture<Void> readBarrier() {
    return barrier.await();
  }

  /**
   * Returns whether this node is leader and has always been the only voter. It applies writes
   * before acknowledging them, so its state is then current.
   */
  private boolean isSoleLeader() {
    return leaderState.isLeader() && group().isSoleVoter();
  }

  private void confirm(ReadConfirmation confirmation) {
    group().confirmReads(confirmation);
  }

  /** Runs a query between two entries; see {@code ApplyLock}. */
  @Override
  public <T> CompletableFuture<T> atOneRevision(Supplier<T> look) {
    return replica.query(look);
  }

  @Override
  public LeaseTime leaseNow() {
    // A follower ticks too rarely for short deadlines.
    return leaderState.isLeader() ? clock.lastLease() : clock.tick();
  }

  @Override
  public Durability durability() {
    return context.durability();
  }

  /**
   * Requests a snapshot off the apply thread, which JRaft needs to start one. Skipped during
   * startup replay; another will be due soon.
   */
  private void takeSnapshot(Runnable over) {
    context
        .scheduler()
        .execute(() -> {
          ConsensusGroup joined = groupHandle.group();
          if (joined == null) {
            over.run();
          } else {
            joined.takeSnapshot(over);
          }
        });
  }

  private void stop(HoldfastException cause) {
    if (closed.get() && (!(cause instanceof StorageFaultException) || Shortage.caused(cause))) {
      // close() fails the tasks that outlive it or wait for a resource. The disk is not at fault.
      logger.debug("Ignoring a failure of {} during shutdown", context.description(), cause);
      return;
    }
    var reason = new StoreClosedException("the store has stopped: " + cause.getMessage(), cause);
    rounds.close();
    // Stop reads first, so that a caller whose write is rejected cannot still read.
    barrier.close(reason);
    Runnable answers;
    // If two threads fail at once, neither may continue until acknowledgements are blocked.
    synchronized (this) {
      if (!groupHandle.stop(cause) && !stopInterrupted) {
        return;
      }
      stopInterrupted = true;
      answers = writes.stop(reason);
      stopInterrupted = false;
    }
    history.close();
    // Run the fatal handler, which may exit the process, before failing the callers.
    try {
      report(cause);
    } finally {
      answers.run();
      if (context.hasPeers()) {
        // Leave the group so that a working node can become leader.
        context.scheduler().execute(groupHandle::closeGroup);
      }
    }
  }

  /** Waits briefly for pending writes, then closes the group and the storage. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    var reason = new StoreClosedException("the store is closed; open it again");
    maintenance.close();
    contact.close();
    history.close();
    if (cluster != null) {
      cluster.close();
    }
    drain(reason);
    writes.stop(reason).run();
    rounds.close();
    barrier.close(reason);
    context.disk().close();
    groupHandle.closeGroup();
    context.link().close();
    context.storage().close();
    context.listener().closed();
  }

  private void report(HoldfastException cause) {
    try {
      if (cause instanceof JoinRequiredException) {
        logger.info("Stopping {} so that it can join the running cluster", context.description());
      } else {
        logger.error("Stopping {}: {}", context.description(), cause.getMessage(), cause);
      }
    } finally {
      // Logging can fail when memory is exhausted.
      context.onFatal().accept(cause);
    }
  }

  private void drain(UnavailableException reason) {
    try {
      writes.drain(reason, context.settings().closeWait());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
