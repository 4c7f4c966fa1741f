package io.holdfast.raft.internal.store;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.backup.BackupFormat;
import io.holdfast.kv.internal.backup.BackupInput;
import io.holdfast.kv.internal.engine.state.SnapshotRestore;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.raft.RecoveryReport;
import io.holdfast.raft.internal.cluster.Birth;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.engine.OfflineGroup;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.node.RestoredCluster;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRebuild;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Fsync;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Builds a data directory from a backup, into which it first exports an existing directory. */
public final class DirectoryRecovery implements Recovery {
  private static final Log log = Log.of(DirectoryRecovery.class);

  /** The default lease TTL of lock clients. */
  private static final Duration MIN_LOCK_DELAY = Duration.ofSeconds(10);

  private final RecoveryOptions options;
  private final Disk disk;
  private final Supplier<Instant> clock;

  /** Creates a recovery on the real disk and clock. */
  public DirectoryRecovery(RecoveryOptions options) {
    this(options, Disk.real(), Instant::now);
  }

  DirectoryRecovery(RecoveryOptions options, Disk disk, Supplier<Instant> clock) {
    this.options = options;
    this.disk = disk;
    this.clock = clock;
  }

  @Override
  public RecoveryReport restore(Path backup, Path directory, Consumer<RecoveryReport> confirm)
      throws IOException {
    DirectoryRebuild.requireEmpty(directory, disk);
    SnapshotRestore source = scan(backup);
    confirm.accept(plan(source));
    RecoveryReport report = plan(source);
    try (var target = DirectoryRebuild.ofEmpty(directory, disk)) {
      target.begin();
      build(backup, source, report, RestoredCluster.newRestoredId(report.tokenFloor()), target);
    }
    return report;
  }

  @Override
  public Optional<RecoveryReport> recover(Path directory, Consumer<RecoveryReport> confirm)
      throws IOException {
    try (var target = DirectoryRebuild.ofExisting(directory, disk)) {
      if (target.resume()) {
        return Optional.empty();
      }
      Path backup = target.begin().resolve("backup");
      export(directory, backup);
      SnapshotRestore source = scan(backup);
      confirm.accept(plan(source));
      // Read the clock again: the operator may have stopped the old nodes only now.
      RecoveryReport report = plan(source);
      build(backup, source, report, RestoredCluster.newRecoveredId(report.tokenFloor()), target);
      return Optional.of(report);
    }
  }

  private static void export(Path directory, Path backup) throws IOException {
    var state = new StateMachine();
    OfflineGroup.replay(directory, state);
    if (state.appliedIndex() == 0) {
      throw new DirectoryRefusedException(
          "cannot recover " + directory + ": it has no data; use another node or a backup");
    }
    try (var out = new BufferedOutputStream(Files.newOutputStream(backup))) {
      BackupFormat.write(state.capture()::writeTo, out);
    }
  }

  private SnapshotRestore scan(Path backup) throws IOException {
    try (var in = open(backup, 0)) {
      var source = new SnapshotRestore(in);
      in.verify();
      return source;
    }
  }

  /** Opens the backup for pass 0 or 1. */
  private BackupInput open(Path backup, int pass) throws IOException {
    long size = Files.size(backup);
    if (!Files.isRegularFile(backup)) {
      throw new InvalidArgumentException(
          backup + " is not a backup file: for a data directory, use 'holdfast recover'");
    }
    return new BackupInput(backup, read -> options.progress().update(pass * size + read, 2 * size));
  }

  private RecoveryReport plan(SnapshotRestore source) {
    Instant now = clock.get();
    FencingToken floor = options.tokenFloor();
    if (floor == null && source.isAheadOf(now)) {
      throw new InvalidArgumentException(
          ("cannot guarantee higher fencing tokens: this machine's clock (%s) is behind "
                  + "the data's timestamps or tokens. If this clock is wrong, correct it. Otherwise a"
                  + " clock of the old store was once ahead, or an earlier restore raised its tokens:"
                  + " pass the highest token ever issued as --token-floor")
              .formatted(now));
    }
    Duration given = options.lockDelay();
    Duration delay = given == null ? Durations.max(MIN_LOCK_DELAY, source.longestSession()) : given;
    return new RecoveryReport(
        source.lastWrite(),
        source.buckets(),
        source.entries(),
        source.base(now, floor == null ? new FencingToken(0, 0) : floor),
        delay,
        given == null ? source.bucketDelays(delay) : Map.of());
  }

  private void build(
      Path backup,
      SnapshotRestore source,
      RecoveryReport plan,
      String clusterId,
      DirectoryRebuild target)
      throws IOException {
    Duration given = options.lockDelay();
    if (given != null && !given.isZero() && given.compareTo(source.longestLease()) < 0) {
      log.warn(
          "The lock delay of {} is shorter than a lease of {} in the data; stop its holder before"
              + " you start the server",
          DurationText.display(given),
          DurationText.display(source.longestLease()));
    }
    var directory = DataDirectory.open(target.contents(), NodeIdentity.firstOf(clusterId), disk);
    try (var storage = NodeStorage.open(directory, Fsync.SYNC, fault -> {});
        var snapshot = OfflineGroup.create(storage.forGroup(), source.index());
        var in = open(backup, 1)) {
      source.rewrite(in, plan.tokenFloor(), plan.lockDelay(), plan.bucketDelays(), snapshot.sink());
      snapshot.commit();
      directory.born(new Birth.Begun(UUID.randomUUID().toString()).text());
    }
    target.install();
  }
}
