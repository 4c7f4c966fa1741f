package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.MeterSet;
import io.holdfast.raft.internal.listener.ScrubReport;
import io.holdfast.raft.internal.listener.SnapshotReport;
import io.holdfast.raft.internal.listener.StalledCall;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.listener.StorageView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Log and disk metrics. Gauges exist only between {@link #opened} and {@link #closed}, so a failed
 * open leaves none behind. Two stores need separate registries or different common tags.
 * Thread-safe.
 */
public final class LogMeters implements StorageListener {
  /** The file tag of disk metrics. */
  private enum FileKind {
    LOG,
    /** A preallocated segment. */
    SPARE,
    SNAPSHOT,
    VOTE,
    OTHER;

    static FileKind of(Path file) {
      Path folder = file.getParent();
      Path name = folder == null ? null : folder.getFileName();
      return switch (name == null ? "" : name.toString()) {
        case "log" ->
            file.endsWith("position") || file.endsWith("position.tmp")
                ? OTHER
                : file.toString().endsWith(".tmp") ? SPARE : LOG;
        case "snapshots" -> SNAPSHOT;
        case "vote" -> VOTE;
        default -> OTHER;
      };
    }
  }

  private final MeterSet meters;
  private final DistributionSummary batchCommands;
  private final DistributionSummary batchBytes;
  private final Counter overloaded;
  private final Counter unavailable;
  private final Function<FileKind, Counter> written;
  private final Function<FileKind, Timer> syncs;
  private final Counter stalls;
  private final Timer snapshots;
  private final Timer snapshotPauses;
  private final DistributionSummary snapshotBytes;
  private final Timer scrubs;
  private final Counter damages;
  private final Counter equalStates;
  private final Counter divergedStates;
  private final AtomicBoolean full = new AtomicBoolean();

  public LogMeters(MeterRegistry registry) {
    meters = new MeterSet(registry);
    var bytes = meters.in("bytes");
    batchCommands =
        meters.in("commands").summary("holdfast.log.batch", "Commands in one log entry");
    batchBytes = bytes.summary("holdfast.log.batch.size", "Commands in one log entry");
    overloaded = refused("overloaded");
    unavailable = refused("unavailable");
    written =
        MeterSet.each(
            FileKind.values(),
            tag -> bytes.counter("holdfast.disk.written", "Bytes written to files", "file", tag));
    syncs =
        MeterSet.each(
            FileKind.values(),
            tag -> meters.timer("holdfast.disk.sync", "Duration of file syncs", "file", tag));
    stalls = meters.counter("holdfast.disk.stalls", "Disk operations that exceeded the slow limit");
    snapshots = meters.timer("holdfast.snapshot.write", "Time to write and sync a snapshot");
    snapshotPauses =
        meters.timer("holdfast.snapshot.pause", "Write pause while capturing a snapshot");
    snapshotBytes = bytes.summary("holdfast.snapshot.size", "Size of the state in a snapshot");
    scrubs = meters.timer("holdfast.scrub.pass", "Duration of scrubs that found no corruption");
    damages = meters.counter("holdfast.scrub.findings", "Scrubs that found corruption");
    equalStates = compared("yes");
    divergedStates = compared("no");
  }

  private Counter refused(String reason) {
    String description = "Commands refused before anything was written";
    return meters.counter("holdfast.log.refused", description, "reason", reason);
  }

  private Counter compared(String equal) {
    String description = "Comparisons of state hashes made by this node as leader";
    return meters.counter("holdfast.state.compared", description, "equal", equal);
  }

  /** Includes low space that the log has detected before any write fails. */
  private boolean isFull(StorageView view) {
    return full.get() || view.isFull();
  }

  @Override
  public void opened(StorageView view) {
    meters.gauge(
        "holdfast.disk.full",
        "1 while the disk is full and writes are refused",
        () -> isFull(view) ? 1 : 0);
    meters
        .in("commands")
        .gauge("holdfast.log.waiting", "Accepted commands that have not completed", view::waiting);
    meters.gauge("holdfast.log.first", "First log index", view::firstIndex);
    meters.gauge("holdfast.log.last", "Last log index", view::lastIndex);
    meters.gauge("holdfast.log.segments", "Log segment files", view::segments);
    var bytes = meters.in("bytes");
    bytes.gauge("holdfast.log.size", "Size of the log files", view::logBytes);
    bytes.gauge("holdfast.disk.free", "Disk space available to the process", view::usableBytes);
  }

  @Override
  public void closed() {
    meters.removeGauges();
  }

  @Override
  public void batched(int commands, long bytes) {
    batchCommands.record(commands);
    batchBytes.record((double) bytes);
  }

  @Override
  public void refused(HoldfastException why) {
    (why instanceof OverloadedException ? overloaded : unavailable).increment();
  }

  @Override
  public void written(Path file, int bytes) {
    written.apply(FileKind.of(file)).increment(bytes);
  }

  @Override
  public void synced(Path file, Duration took) {
    syncs.apply(FileKind.of(file)).record(took);
  }

  @Override
  public void captured(Duration took) {
    snapshotPauses.record(took);
  }

  @Override
  public void snapshotTaken(SnapshotReport report) {
    snapshots.record(report.took());
    snapshotBytes.record((double) report.bytes());
  }

  @Override
  public void diskFull(boolean now) {
    full.set(now);
  }

  @Override
  public void scrubbed(ScrubReport report) {
    scrubs.record(report.took());
  }

  @Override
  public void damageFound() {
    damages.increment();
  }

  @Override
  public void stalled(StalledCall call) {
    stalls.increment();
  }

  @Override
  public void statesCompared(long index, boolean equal) {
    (equal ? equalStates : divergedStates).increment();
  }
}
