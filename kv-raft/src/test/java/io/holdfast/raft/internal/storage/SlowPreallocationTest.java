package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("G35")
class SlowPreallocationTest {
  @TempDir Path folder = Path.of("");

  private final AtomicInteger syncs = new AtomicInteger();

  /** Otherwise the log fills a segment before the next is ready, and renewals wait for it. */
  @Test
  void shouldPrepareASegmentWithFewSyncsOnASlowDisk() {
    var options = LogOptions.in(StorageScope.standalone().over(new SlowDisk()));

    SegmentedLog.open(folder, options.markAfterIdle(Duration.ZERO)).close();

    assertTrue(syncs.get() >= 1 && syncs.get() <= 2, syncs + " syncs");
  }

  /** Counts the syncs of the spare segment as it is filled, and delays the first. */
  private final class SlowDisk extends ForwardingDisk {
    SlowDisk() {
      super(Disk.real());
    }

    @Override
    public DiskFile create(Path file) throws IOException {
      if (!file.endsWith("spare.tmp")) {
        return super.create(file);
      }
      return new ForwardingFile(super.create(file)) {
        @Override
        public void sync() {
          long end = System.nanoTime() + (syncs.incrementAndGet() == 1 ? 500_000_000 : 0);
          while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
          }
        }
      };
    }
  }
}
