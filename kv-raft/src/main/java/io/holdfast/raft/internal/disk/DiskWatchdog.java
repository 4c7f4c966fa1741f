package io.holdfast.raft.internal.disk;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.raft.internal.listener.StalledCall;
import io.holdfast.raft.internal.listener.StorageListener;
import io.holdfast.raft.internal.options.DiskLimits;
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.raft.internal.storage.WatchedDisk;
import io.holdfast.raft.internal.storage.WatchedDisk.Call;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Logs slow disk operations and stops the store if one hangs (guarantee G17). A hung system call is
 * released only when the process exits. Checks run serially.
 *
 * <p>A gap of more than two polling intervals is treated as a process pause and not counted against
 * the disk.
 */
public final class DiskWatchdog implements AutoCloseable {
  private static final Log logger = Log.of(DiskWatchdog.class);

  private final Scheduler scheduler;
  private final DiskLimits limits;
  private final WatchedDisk disk;
  private final StorageListener listener;
  private final Consumer<? super HoldfastException> onHung;
  private final Repeating poller;
  private final Set<Call> reported = new HashSet<>();
  private long lastPoll;
  private boolean hung;

  /** Creates a watchdog that calls {@code onHung} at most once. */
  public DiskWatchdog(
      Scheduler scheduler,
      DiskLimits limits,
      WatchedDisk disk,
      StorageListener listener,
      Consumer<? super HoldfastException> onHung) {
    this.scheduler = scheduler;
    this.limits = limits;
    this.disk = disk;
    this.listener = listener;
    this.onHung = onHung;
    this.poller =
        new Repeating(
            "check for stalled disk operations", scheduler, pollInterval(limits), this::poll);
    this.lastPoll = scheduler.clock().nanos();
  }

  public void start() {
    poller.startWithRecovery();
  }

  private void poll() {
    long now = scheduler.clock().nanos();
    disk.pass(Duration.ofNanos(Math.min(now - lastPoll, 2 * pollInterval(limits).toNanos())));
    lastPoll = now;
    List<Call> inFlight = disk.underWay();
    reported.removeIf(call -> !inFlight.contains(call) && logRecovery(call));
    for (var call : inFlight) {
      checkLimits(call, disk.age(call));
    }
  }

  private boolean logRecovery(Call call) {
    logger.info(
        "The disk has recovered: the {} of {} returned after about {}",
        call.what(),
        call.file(),
        DurationText.display(disk.age(call)));
    return true;
  }

  private void checkLimits(Call call, Duration age) {
    if (age.compareTo(limits.slow()) >= 0 && reported.add(call)) {
      logger.warn(
          "The disk is slow: a {} of {} has not returned for {}; writes are delayed",
          call.what(),
          call.file(),
          DurationText.display(age));
      listener.stalled(new StalledCall(call.what(), call.file(), age));
    }
    if (age.compareTo(limits.hung()) >= 0 && !hung) {
      hung = true;
      onHung.accept(
          new StorageFaultException(
              "the disk is not responding: the %s of %s has not returned for %s (limit %s); fix the disk, then restart"
                  .formatted(
                      call.what(),
                      call.file(),
                      DurationText.display(age),
                      DurationText.display(limits.hung()))));
    }
  }

  @Override
  public void close() {
    poller.close();
  }

  /** Detects a slow operation at most 25% late. */
  private static Duration pollInterval(DiskLimits limits) {
    return limits.slow().dividedBy(4);
  }
}
