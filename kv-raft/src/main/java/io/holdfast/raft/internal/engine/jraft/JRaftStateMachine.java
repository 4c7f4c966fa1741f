package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.storage.DiskFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link Replica} to JRaft's state machine. Runs on the apply thread, except for writing
 * snapshots.
 *
 * <p>Failures stop the node with their cause instead of being thrown into JRaft, since a bad entry
 * would recur on every node and restart.
 */
public final class JRaftStateMachine extends StateMachineAdapter {
  private static final Log logger = Log.of(JRaftStateMachine.class);

  private final Replica replica;
  private final Executor background;
  private final ElectionTimes elections;
  private final ReadRounds reads;
  private volatile boolean loading;

  public JRaftStateMachine(
      Replica replica, Executor background, ElectionTimes elections, ReadRounds reads) {
    this.reads = reads;
    this.elections = elections;
    this.replica = replica;
    this.background = background;
  }

  @Override
  public void onApply(Iterator entries) {
    while (entries.hasNext()) {
      try {
        replica.apply(
            entries.getIndex(), entries.getTerm(), entries.getData(), own(entries.done()));
      } catch (RuntimeException | Error e) {
        stop("entry " + entries.getIndex() + " could not be applied", e);
        entries.setErrorAndRollback(
            1, new Status(RaftError.ESTATEMACHINE, "stopping the node: %s", e.getMessage()));
        return;
      }
      entries.next();
    }
  }

  private static @Nullable Proposal own(@Nullable Closure closure) {
    return closure instanceof ProposalClosure own ? own.proposal() : null;
  }

  @Override
  public void onLeaderStart(long term) {
    elections.leaderKnown();
    reads.leading(term);
    replica.leading(term);
  }

  @Override
  public void onConfigurationCommitted(Configuration voters) {
    super.onConfigurationCommitted(voters);
    reads.voters().committed(voters.listPeers());
  }

  @Override
  public void onLeaderStop(Status status) {
    replica.notLeading();
  }

  @Override
  public void onStartFollowing(LeaderChangeContext context) {
    elections.leaderKnown();
    reads.following(new ReadRounds.Leader(context.getLeaderId().copy(), context.getTerm()));
    replica.following(Member.at(context.getLeaderId().getEndpoint()), context.getTerm());
  }

  @Override
  public void onStopFollowing(LeaderChangeContext context) {
    reads.following(null);
    replica.notFollowing();
  }

  @Override
  public void onError(RaftException error) {
    replica.stopped(
        new UnavailableException(
            "Raft stopped on this node: " + error.getStatus() + "; restart the node", error));
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    try {
      AppliedState.Captured state = replica.capture();
      background.execute(() -> save((JRaftSnapshotWriter) writer, state, done));
    } catch (RuntimeException | Error e) {
      // JRaft waits for every snapshot to finish, even at shutdown.
      stop("a snapshot could not be taken", e);
      done.run(failure(e));
    }
  }

  private void save(JRaftSnapshotWriter writer, AppliedState.Captured state, Closure done) {
    try {
      long startNanos = System.nanoTime();
      long bytes = writer.write(state);
      replica.snapshotTaken(
          state.appliedIndex(), bytes, Duration.ofNanos(System.nanoTime() - startNanos));
      done.run(Status.OK());
    } catch (DiskFullException e) {
      logger.warn("No snapshot was taken, and the log keeps growing: {}", e.getMessage());
      done.run(new Status(RaftError.ECANCELED, "the disk is full"));
    } catch (RuntimeException | IOException | Error e) {
      // Includes OutOfMemoryError: without a result, JRaft would never take another snapshot.
      stop("a snapshot could not be written", e);
      done.run(failure(e));
    }
  }

  private static Status failure(Throwable cause) {
    return new Status(RaftError.EIO, "no snapshot was written: %s", cause.getMessage());
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    loading = true;
    try (var content = ((JRaftSnapshotReader) reader).content()) {
      replica.restore(content);
      reads.snapshotLoaded(((JRaftSnapshotReader) reader).lastIndex());
      return true;
    } catch (RuntimeException | IOException | Error e) {
      stop("the snapshot could not be read", e);
      return false;
    } finally {
      loading = false;
    }
  }

  /** Returns whether a snapshot is being loaded. */
  public boolean isLoading() {
    return loading;
  }

  private void stop(String what, Throwable cause) {
    replica.stopped(
        cause instanceof HoldfastException known
            ? known
            : new UnavailableException("stopping the node because " + what + ": " + cause, cause));
  }
}
