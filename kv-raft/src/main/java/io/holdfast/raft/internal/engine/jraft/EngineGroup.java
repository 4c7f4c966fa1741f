package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.FailureRecordingReplica;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.engine.PeerAsk;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.ReadConfirmation;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.Voters;
import io.holdfast.raft.internal.link.JRaftProtobuf;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A consensus group run by JRaft. Thread-safe. JRaft shares some daemon thread pools across the
 * JVM, and they outlive the group.
 */
public final class EngineGroup implements ConsensusGroup {
  private static final Log logger = Log.of(EngineGroup.class);
  private static final String NODE_CLASS = "com.alipay.sofa.jraft.core.NodeImpl";

  /** Bounds {@link #close}, since a hung disk can block a JRaft thread forever. */
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

  private final Node node;
  private final PeerId self;
  private final JRaftLogStorage log;
  private final JRaftMetaStorage vote;
  private final SoleVoter sole;
  private final SnapshotFolder snapshots;
  private final SnapshotChunks transfers;
  private final PeerLink link;
  private final ReadIndexGuard readGuard;
  private final ReadRounds readRounds;
  private final LeaderMonitor monitor;
  private final Voters voters;
  private final ReplyThreads replies = new ReplyThreads();
  private final AtomicBoolean closed = new AtomicBoolean();

  private EngineGroup(
      Node node,
      PeerId self,
      JRaftServices services,
      SoleVoter sole,
      GroupStorage storage,
      SnapshotChunks transfers,
      PeerLink link,
      Replica replica) {
    this.node = node;
    this.self = self;
    this.log = services.log();
    this.vote = services.vote();
    this.sole = sole;
    this.snapshots = storage.snapshots();
    this.readGuard = new ReadIndexGuard(node, storage.vote());
    this.readRounds = new ReadRounds(readGuard, self, link, this, replica);
    this.monitor = new LeaderMonitor(link);
    this.voters = new JRaftVoters(node, link, storage.vote(), sole, readRounds, monitor);
    this.transfers = transfers;
    this.link = link;
  }

  /** See {@link ConsensusGroups#open}; a group of one elects itself at once. */
  public static EngineGroup open(
      GroupSettings settings,
      GroupStorage storage,
      PeerLink link,
      Executor background,
      Replica replica) {
    JRaftProtobuf.quiet();
    storage.snapshots().requireCovers(storage.log().firstIndex());
    var recorder = new FailureRecordingReplica(replica);
    PeerId self = PeerIds.of(settings.self());
    var sole = SoleVoter.of(settings, storage, recorder::voting);
    var log = new JRaftLogStorage(storage.log(), recorder, sole);
    var snapshots = new JRaftSnapshotStorage(storage.snapshots(), sole, settings.self());
    var elections = new ElectionTimes(settings.electionTimeout());
    var services =
        new JRaftServices(
            log, new JRaftMetaStorage(storage.vote(), recorder, elections), snapshots);
    // Never unregistered, because other groups in this JVM may use the same node number.
    NodeManager.getInstance().addAddress(self.getEndpoint());
    loadEngine();
    JRaftExecutor.register(settings.group());
    Node node = RaftServiceFactory.createRaftNode(settings.group(), self);
    var group =
        new EngineGroup(node, self, services, sole, storage, snapshots.chunks(), link, recorder);
    var machine = new JRaftStateMachine(recorder, background, elections, group.readRounds);
    var ties = new PreVoteTies(link);
    var options = JRaftOptions.of(settings, services, ties, machine);
    group.replies.useIn(options);
    if (!node.init(options)) {
      group.close();
      throw recorder.failure(settings);
    }
    group.vote.allowWaitingForSpace();
    group.readRounds.start();
    options.electEarlyIf(node, group.monitor::isLeaderGone);
    link.serve(
        new JRaftRequestHandler(
            (RaftServerService) node,
            new FollowerAppends(node, storage),
            group.vote,
            new PreVotes(node, storage, ties),
            group.readGuard,
            group.readRounds,
            snapshots.chunks(),
            recorder,
            group.monitor,
            machine::isLoading));
    connectToFounders(settings, link);
    return group;
  }

  /** Opens the connections that the first election needs. */
  private static void connectToFounders(GroupSettings settings, PeerLink link) {
    // The result does not matter: isConnected starts connecting in the background.
    settings.founders().stream()
        .filter(each -> !each.equals(settings.self()))
        .forEach(each -> link.isConnected(each.endpoint()));
  }

  private static void loadEngine() {
    try {
      SignalGuard.load(NODE_CLASS);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("JRaft is not on the class path: " + NODE_CLASS, e);
    }
  }

  @Override
  public void propose(long term, byte[] entry, Proposal proposal) {
    var task = new Task(ByteBuffer.wrap(entry), log.track(entry, proposal), term);
    try {
      node.apply(task);
    } catch (IllegalStateException e) {
      // JRaft also reports this failure to the closure.
      logger.debug("Proposal rejected because the Raft group is closing", e);
    }
  }

  @Override
  public void ask(Member peer, byte[] request, Duration timeout, PeerAnswer answer) {
    PeerAsk.ask(link, peer, request, timeout, answer);
  }

  @Override
  public long committed() {
    try {
      return node.getLastCommittedIndex();
    } catch (IllegalStateException stopped) {
      return 0;
    }
  }

  /**
   * Injects the heartbeat that the leader would send next. JRaft checks that the last local entry
   * has the leader's term, which implies that the logs match (Raft paper, section 5.3).
   */
  @Override
  public boolean learnCommitted(Member leader, long term, long committed) {
    long last;
    try {
      last = node.getLastLogIndex();
    } catch (IllegalStateException stopped) {
      return false;
    }
    var heartbeat =
        RpcRequests.AppendEntriesRequest.newBuilder()
            .setGroupId(node.getGroupId())
            .setServerId(PeerIds.of(leader).toString())
            .setPeerId(self.toString())
            .setTerm(term)
            .setPrevLogIndex(Math.min(committed, last))
            .setPrevLogTerm(term)
            .setCommittedIndex(committed)
            .build();
    return ((RaftServerService) node).handleAppendEntriesRequest(heartbeat, null)
            instanceof RpcRequests.AppendEntriesResponse answer
        && answer.getSuccess();
  }

  @Override
  public Optional<Voters> voters() {
    return Optional.of(voters);
  }

  @Override
  public boolean isSoleVoter() {
    return sole.isSoleVoter();
  }

  @Override
  public void confirmReads(ReadConfirmation confirmation) {
    readRounds.confirm(confirmation);
  }

  @Override
  public void takeSnapshot(Runnable done) {
    if (transfers.postponesSnapshot()) {
      logger.info("Postponing a snapshot while a follower downloads the previous one");
      done.run();
      return;
    }
    try {
      node.snapshot(status -> {
        if (!status.isOk()) {
          logger.info("No snapshot was taken: {}", status);
        }
        done.run();
      });
    } catch (RuntimeException | Error e) {
      logger.error("JRaft could not start a snapshot", e);
      done.run();
    }
  }

  @Override
  public void makeRoom(Runnable done) {
    try {
      node.snapshot(taken -> {
        if (taken.isOk()) {
          compactToLatest(done);
        } else {
          logger.info("Could not compact the log: {}", taken);
          done.run();
        }
      });
    } catch (RuntimeException | Error e) {
      logger.error("Could not compact the log: JRaft could not start a snapshot", e);
      done.run();
    }
  }

  /**
   * JRaft retains the log since the previous snapshot. A second snapshot request compacts it up to
   * the one just taken.
   */
  private void compactToLatest(Runnable done) {
    long index = snapshots.latest().map(each -> each.meta().lastIncludedIndex()).orElse(0L);
    node.snapshot(cut -> {
      if (cut.isOk()) {
        log.allowCompactionBefore(index + 1);
      }
      done.run();
    });
  }

  /** Stops JRaft, logging a warning if that exceeds {@link #CLOSE_WAIT}. Idempotent. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    log.stopWaiting();
    vote.stopWaiting();
    var gone = new CompletableFuture<Void>();
    Closure shutdown = status -> gone.complete(null);
    node.shutdown(shutdown);
    // On another thread, because Node.join has no timeout.
    var joiner = DaemonThreads.create("holdfast-raft-close", () -> join(gone));
    joiner.start();
    awaitEnd(joiner);
    replies.close();
  }

  private void join(CompletableFuture<Void> gone) {
    try {
      gone.get(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      node.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      logger.warn("JRaft has not shut down after {}", DurationText.display(CLOSE_WAIT));
    }
  }

  private void awaitEnd(Thread joiner) {
    boolean interrupted = false;
    long end = System.nanoTime() + CLOSE_WAIT.toNanos();
    while (joiner.isAlive()) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        logger.warn(
            "JRaft threads are still busy after {}; abandoning these daemon threads",
            DurationText.display(CLOSE_WAIT));
        break;
      }
      try {
        joiner.join(left);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
