package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.raft.ScrubReport;
import io.holdfast.raft.SnapshotReport;
import io.holdfast.raft.StalledCall;
import io.holdfast.raft.StorageListener;
import io.holdfast.raft.StorageView;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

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

    String tag() {
      return name().toLowerCase(Locale.ROOT);
    }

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

  private final MeterRegistry registry;
  private final DistributionSummary batchCommands;
  private final DistributionSummary batchBytes;
  private final Counter overloaded;
  private final Counter unavailable;
  private final Map<FileKind, Counter> written = new EnumMap<>(FileKind.class);
  private final Map<FileKind, Timer> syncs = new EnumMap<>(FileKind.class);
  private final Counter stalls;
  private final Timer snapshots;
  private final Timer snapshotPauses;
  private final DistributionSummary snapshotBytes;
  private final Timer scrubs;
  private final Counter damages;
  private final Counter equalStates;
  private final Counter divergedStates;
  private final AtomicBoolean full = new AtomicBoolean();
  private final List<Meter> gauges = new CopyOnWriteArrayList<>();

  public LogMeters(MeterRegistry registry) {
    this.registry = registry;
    batchCommands = summary("holdfast.log.batch", "Commands in one log entry", "commands");
    batchBytes = summary("holdfast.log.batch.size", "Commands in one log entry", "bytes");
    overloaded = refused("overloaded");
    unavailable = refused("unavailable");
    for (FileKind kind : FileKind.values()) {
      written.put(
          kind,
          Counter.builder("holdfast.disk.written")
              .description("Bytes written to files")
              .baseUnit("bytes")
              .tag("file", kind.tag())
              .register(registry));
      syncs.put(
          kind,
          Timer.builder("holdfast.disk.sync")
              .description("Duration of file syncs")
              .tag("file", kind.tag())
              .register(registry));
    }
    stalls = counter("holdfast.disk.stalls", "Disk operations that exceeded the slow limit");
    snapshots = timer("holdfast.snapshot.write", "Time to write and sync a snapshot");
    snapshotPauses = timer("holdfast.snapshot.pause", "Write pause while capturing a snapshot");
    snapshotBytes = summary("holdfast.snapshot.size", "Size of the state in a snapshot", "bytes");
    scrubs = timer("holdfast.scrub.pass", "Duration of scrubs that found no corruption");
    damages = counter("holdfast.scrub.findings", "Scrubs that found corruption");
    equalStates = compared("yes");
    divergedStates = compared("no");
  }

  private Counter refused(String reason) {
    return Counter.builder("holdfast.log.refused")
        .description("Commands refused before anything was written")
        .tag("reason", reason)
        .register(registry);
  }

  private Counter compared(String equal) {
    return Counter.builder("holdfast.state.compared")
        .description("Comparisons of state hashes made by this node as leader")
        .tag("equal", equal)
        .register(registry);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(name).description(description).register(registry);
  }

  private Timer timer(String name, String description) {
    return Timer.builder(name).description(description).register(registry);
  }

  private DistributionSummary summary(String name, String description, String unit) {
    return DistributionSummary.builder(name)
        .description(description)
        .baseUnit(unit)
        .register(registry);
  }

  private void gauge(Gauge.Builder<?> gauge) {
    gauges.add(gauge.register(registry));
  }

  /** Includes low space that the log has detected before any write fails. */
  private boolean isFull(StorageView view) {
    return full.get() || view.isFull();
  }

  @Override
  public void opened(StorageView view) {
    gauge(
        Gauge.builder("holdfast.disk.full", view, each -> isFull(each) ? 1 : 0)
            .description("1 while the disk is full and writes are refused"));
    gauge(
        Gauge.builder("holdfast.log.waiting", view, StorageView::waiting)
            .description("Accepted commands that have not completed")
            .baseUnit("commands"));
    gauge(
        Gauge.builder("holdfast.log.first", view, StorageView::firstIndex)
            .description("First log index"));
    gauge(
        Gauge.builder("holdfast.log.last", view, StorageView::lastIndex)
            .description("Last log index"));
    gauge(
        Gauge.builder("holdfast.log.segments", view, StorageView::segments)
            .description("Log segment files"));
    gauge(
        Gauge.builder("holdfast.log.size", view, StorageView::logBytes)
            .description("Size of the log files")
            .baseUnit("bytes"));
    gauge(
        Gauge.builder("holdfast.disk.free", view, StorageView::usableBytes)
            .description("Disk space available to the process")
            .baseUnit("bytes"));
  }

  @Override
  public void closed() {
    gauges.forEach(registry::remove);
    gauges.clear();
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
    Counter counter = written.get(FileKind.of(file));
    if (counter != null) {
      counter.increment(bytes);
    }
  }

  @Override
  public void synced(Path file, Duration took) {
    Timer timer = syncs.get(FileKind.of(file));
    if (timer != null) {
      timer.record(took);
    }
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
