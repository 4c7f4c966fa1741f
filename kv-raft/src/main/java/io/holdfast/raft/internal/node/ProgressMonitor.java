package io.holdfast.raft.internal.node;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.internal.apply.AppliedReplica;
import io.holdfast.raft.internal.apply.LeaderState;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.read.LeaderContact;
import java.time.Duration;

/**
 * Logs once why a follower makes no progress, and once when it does again. Polls must not overlap.
 */
public final class ProgressMonitor {
  private static final Log logger = Log.of(ProgressMonitor.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final LogContext context;
  private final LeaderState leaderState;
  private final AppliedReplica replica;
  private final LeaderContact contact;
  private long applied;
  private long sinceNanos;
  private boolean reported;

  public ProgressMonitor(
      LogContext context, LeaderState leaderState, AppliedReplica replica, LeaderContact contact) {
    this.context = context;
    this.leaderState = leaderState;
    this.replica = replica;
    this.contact = contact;
    this.sinceNanos = context.scheduler().clock().nanos();
  }

  void poll() {
    long now = context.scheduler().clock().nanos();
    long before = applied;
    applied = replica.appliedIndex();
    Member leader = leaderState.leader();
    // A follower that passes the read barrier is up to date, even if nothing is written.
    boolean current = !contact.isIsolated();
    if (current && reported) {
      reported = false;
      logger.info("This node has caught up with the leader, at log entry {}", applied);
    }
    if (current
        || applied != before
        || leader == null
        || leaderState.isLeader()
        || replica.isRestoring()) {
      sinceNanos = now;
    } else if (!reported && now - sinceNanos >= LIMIT.toNanos()) {
      reported = true;
      logger.warn(
          "This node follows {}, but has applied nothing after log entry {} for {}: {}",
          context.nameOf(leader),
          applied,
          DurationText.display(LIMIT),
          cause());
    }
  }

  private String cause() {
    if (replica.isDiskFull() || !context.storage().log().hasRoomAhead()) {
      return "its disk is full; free space";
    }
    if (context.disk().lacksDescriptors()) {
      return "it has no file descriptors left; raise its limit (ulimit -n)";
    }
    if (context.syncs().isStalled()) {
      return "its disk is not responding; check the disk";
    }
    return "it receives no entries that continue its log. Unless it is downloading a snapshot, check the connections between the nodes, and then run 'holdfast cluster transfer' to another node";
  }
}
