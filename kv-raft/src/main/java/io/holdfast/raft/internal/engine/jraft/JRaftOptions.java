package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.ApplyTaskMode;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.link.LinkedNodeOptions;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.ReplicationWindows;
import java.time.Duration;
import java.util.function.IntSupplier;

/** Builds the JRaft configuration. */
public final class JRaftOptions {
  /**
   * Well above the number of batches in flight, so that JRaft never blocks on its queue while
   * holding its lock.
   */
  private static final int QUEUE_ENTRIES = 1024;

  /** The upper bound of JRaft's cache of unapplied entries. */
  private static final long MEMORY_BYTES = 512L << 20;

  /** The maximum number of bytes written per sync. */
  private static final int APPEND_BYTES = 4 << 20;

  private static final int REPLICATION_TIMERS = 2;

  /** The maximum number of requests in flight per follower, reduced for large entries. */
  private static final int REPLICATION_WINDOW = ReplicationWindows.WIDE;

  private static final long REPLICATION_BYTES = 32L << 20;

  /** The minimum replication timeout. The transport adds an allowance for transfer time. */
  private static final int RPC_TIMEOUT_MILLIS = 1000;

  /** JRaft requires a storage URI even though the storage is injected. */
  private static final String UNUSED_URI = "storage of this node";

  /** Heartbeats also tell followers what is committed, so this bounds the lag of local reads. */
  private static final int HEARTBEAT_MILLIS = 100;

  /** JRaft keeps a third of these for ever. They handle only votes and failed requests. */
  private static final int CALLBACK_THREADS = 6;

  /** Only a backstop: a transfer that stalls or loses its connection fails much sooner. */
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(6);

  private JRaftOptions() {}

  public static LinkedNodeOptions of(
      GroupSettings settings, JRaftServices services, PeerLink link, StateMachine machine) {
    ElectionTimes votes = services.vote().times();
    var options = new LinkedNodeOptions(link);
    options.allowForVotes(votes::deafMillis);
    var rounds =
        new CatchUpRounds(
            settings.electionTimeout(), services.log()::getLastLogIndex, System::nanoTime);
    options.catchUpWithin(rounds::margin);
    options.setServiceFactory(services);
    options.setFsm(machine);
    options.setInitialConf(
        new Configuration(settings.founders().stream().map(PeerIds::of).toList()));
    options.setElectionTimeoutMs((int) settings.electionTimeout().toMillis());
    options.setLogUri(UNUSED_URI);
    options.setRaftMetaUri(UNUSED_URI);
    options.setSnapshotUri(UNUSED_URI);
    // Snapshots are triggered by log size, not by a timer.
    options.setSnapshotIntervalSecs(0);
    options.setEnableMetrics(false);
    options.setDisableCli(true);
    // A longer election timeout implies slow disks or networks.
    options.setRpcDefaultTimeout(
        (int) Math.max(RPC_TIMEOUT_MILLIS, settings.electionTimeout().toMillis() * 3));
    options.setRpcInstallSnapshotTimeout((int) SNAPSHOT_TIMEOUT.toMillis());
    options.setApplyTaskMode(ApplyTaskMode.NonBlocking);
    options.setTimerPoolSize(REPLICATION_TIMERS);
    options.setRpcProcessorThreadPoolSize(CALLBACK_THREADS);
    options.setRaftOptions(raft(settings, () -> options.isCandidate() ? votes.backoffMillis() : 0));
    return options;
  }

  /** A candidate's timer can only be lengthened through its random part, which JRaft rereads. */
  private static RaftOptions raft(GroupSettings settings, IntSupplier extraDelayMillis) {
    var raft =
        new ReplicationWindows() {
          @Override
          public int getMaxElectionDelayMs() {
            return super.getMaxElectionDelayMs() + extraDelayMillis.getAsInt();
          }
        };
    raft.setSync(true);
    raft.setSyncMeta(true);
    // Our records carry their own checksums.
    raft.setEnableLogEntryChecksum(false);
    raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    raft.setDisruptorBufferSize(QUEUE_ENTRIES);
    // The cache must hold all uncommitted entries, or a new leader could not commit them.
    raft.setMaxLogsInMemoryBytes(
        Math.min(
            MEMORY_BYTES,
            Math.max(Runtime.getRuntime().maxMemory() / 8, 4 * settings.mostEntryBytes())));
    raft.setMaxAppendBufferSize(APPEND_BYTES);
    raft.setMaxReplicatorInflightMsgs(window(settings.mostEntryBytes()));
    int timeout = (int) settings.electionTimeout().toMillis();
    raft.setMaxElectionDelayMs(Math.max(50, timeout / 6));
    // More often than the shortened timeout of LinkedNodeOptions, which is a tenth.
    raft.setElectionHeartbeatFactor(Math.max(15, Math.min(50, timeout / HEARTBEAT_MILLIS)));
    raft.setOpenStatistics(false);
    return raft;
  }

  static int window(long mostEntryBytes) {
    return (int) Math.max(1, Math.min(REPLICATION_WINDOW, REPLICATION_BYTES / mostEntryBytes));
  }
}
