package io.holdfast.raft.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.raft.internal.cluster.DiskSpeed;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.log.SegmentHeader;
import io.holdfast.raft.internal.store.SteppedScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("G33")
class SyncMonitorTest {
  @TempDir Path folder = Path.of("");

  private final SteppedScheduler time = new SteppedScheduler();
  private final SyncMonitor monitor =
      new SyncMonitor(new DelayedDisk(), time.clock(), Duration.ofSeconds(1), () -> this.stalled);
  private Duration delay = Duration.ZERO;
  private DiskSpeed duringSync = DiskSpeed.UNKNOWN;
  private int segments;
  private boolean stalled;

  @AfterEach
  void close() {
    time.close();
  }

  @Test
  void shouldReportASlowDiskBeforeALongSyncReturns() throws IOException {
    sync(1000);

    assertEquals(DiskSpeed.SLOW, duringSync);
    assertEquals(DiskSpeed.MODERATE, monitor.speed(), "a single delay has passed");
  }

  @Test
  void shouldReportASlowDiskWhileMostSyncsAreSlow() throws IOException {
    sync(500, 10, 500);
    assertEquals(DiskSpeed.SLOW, monitor.speed());

    sync(10, 10);
    assertEquals(DiskSpeed.MODERATE, monitor.speed());

    sync(200);
    assertEquals(DiskSpeed.FAST, monitor.speed());
  }

  @Test
  void shouldReportAFastDiskAgainAfterAnIdlePeriod() throws IOException {
    sync(2000, 2000);

    time.advance(Duration.ofSeconds(31));

    assertEquals(DiskSpeed.FAST, monitor.speed());
  }

  @Test
  void shouldReportASlowDiskOnlyWhileAnotherCallIsStalled() {
    stalled = true;
    assertEquals(DiskSpeed.SLOW, monitor.speed());
    stalled = false;
    assertEquals(DiskSpeed.FAST, monitor.speed());
  }

  @Test
  void shouldIgnoreFilesOtherThanSegments() throws IOException {
    delay = Duration.ofSeconds(5);
    try (var file = monitor.create(folder.resolve("snapshot"))) {
      file.sync();
    }

    assertEquals(DiskSpeed.FAST, duringSync);
  }

  private void sync(int... millis) throws IOException {
    try (var file = monitor.create(folder.resolve(SegmentHeader.fileName(++segments)))) {
      for (int each : millis) {
        delay = Duration.ofMillis(each);
        file.sync();
      }
    }
  }

  private final class DelayedDisk extends ForwardingDisk {
    DelayedDisk() {
      super(Disk.real());
    }

    @Override
    protected DiskFile around(Path path, DiskFile file) {
      return new ForwardingFile(file) {
        @Override
        public void sync() {
          time.advance(delay);
          duringSync = monitor.speed();
        }
      };
    }
  }
}
