package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.Sector;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log returns, repairs and refuses when it is opened again. */
@Tag("G11")
class LogRecoveryTest {
  private static final Path POSITION = LogFixture.FOLDER.resolve("position");

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void shouldRefuseAClosedLogThatLostItsLastBatchAndTheMarkerAfterIt() {
    try (var log = LogFixture.open(disk)) {
      LogFixture.fill(log, 6);
    }

    eraseSectors(3, LogFixture.SEGMENT_BYTES / Sector.BYTES);

    assertThrows(DamagedFileException.class, () -> LogFixture.open(disk));
  }

  @Test
  void shouldNotMistakeDamageToARecoveredBatchForATornWrite() {
    LogFixture.fill(LogFixture.open(disk), 6);
    assertEquals(6, LogFixture.open(disk).lastIndex());
    disk.lose(POSITION);

    eraseSectors(4, 5);

    assertThrows(DamagedFileException.class, () -> LogFixture.open(disk));
  }

  @Test
  void shouldFindDamageToThePositionFileByScrubbing() {
    try (var log = LogFixture.open(disk)) {
      LogFixture.fill(log, 6);
    }
    var log = LogFixture.open(disk);

    disk.damage(POSITION, new byte[disk.bytes(POSITION).length]);

    assertEquals(POSITION, assertThrows(DamagedFileException.class, log::scrub).file());
  }

  @Test
  void shouldDeleteASegmentThatACrashLeftUnfinished() {
    LogFixture.fill(LogFixture.open(disk), 6);
    Path unfinished = Path.of(LogFixture.segment(9) + AtomicFile.TEMPORARY);
    disk.put(unfinished, new byte[LogFixture.SEGMENT_BYTES]);

    assertEquals(6, LogFixture.open(disk).lastIndex());

    assertFalse(disk.exists(unfinished));
  }

  @Test
  void shouldRecoverVeryLargeBatchesAndManySmallOnesFromOneSegment(@TempDir Path folder) {
    var options =
        LogOptions.in(StorageScope.standalone()).segmentBytes(8 << 20).fsync(Fsync.RELAXED);
    Path missing = folder.resolve("log");
    LogModel written;
    try (var log = SegmentedLog.open(missing, options)) {
      for (int bytes : new int[] {100_000, 10, 5 << 20, 300_000}) {
        log.append(LogFixture.batch(log.lastIndex() + 1, 1, bytes));
      }
      // These sizes end at every offset of a sector.
      for (int bytes = 400; bytes < 1000; bytes++) {
        log.append(LogFixture.batch(log.lastIndex() + 1, 1, bytes));
      }
      written = LogModel.of(log);
    }

    try (var log = SegmentedLog.open(missing, options)) {
      assertEquals(604, log.lastIndex());
      assertTrue(written.matches(LogModel.of(log)));
    }
  }

  @Test
  void shouldRecoverALogThatWasEmptiedFromEitherEndOrReset() {
    var log = LogFixture.open(disk);
    LogFixture.fill(log, 3);

    log.truncateAfter(0);
    assertReopensEmptyAt(1);
    LogFixture.fill(log, 3);
    log.truncateBefore(4);
    assertReopensEmptyAt(4);
    log.reset(1);
    assertReopensEmptyAt(1);
  }

  @Test
  void shouldNameTheNewestSegmentIfItIsMissing() {
    LogFixture.fill(LogFixture.open(disk), 45);
    Path newest = LogFixture.newest(disk);

    disk.lose(newest);

    assertEquals(
        newest, assertThrows(DamagedFileException.class, () -> LogFixture.open(disk)).file());
  }

  @Test
  void shouldNameTheRecordsOfAMissingOldestSegment() {
    LogFixture.fill(LogFixture.open(disk), 45);

    disk.lose(LogFixture.segment(1));

    var error = assertThrows(DamagedFileException.class, () -> LogFixture.open(disk));
    assertTrue(error.getMessage().contains("records 1 to 15 are gone"), error.getMessage());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Sector.BYTES})
  void shouldCloseEveryFileOfADamagedLog(int offset) {
    LogFixture.fill(LogFixture.open(disk), 45);
    byte[] bytes = disk.bytes(LogFixture.segment(2));
    bytes[offset] ^= 1;
    disk.damage(LogFixture.segment(2), bytes);
    var tracked = new TrackingDisk(disk);

    assertThrows(DamagedFileException.class, () -> LogFixture.open(tracked));

    assertEquals(Set.of(), tracked.open);
  }

  @Test
  void shouldCloseEveryFileIfTheDiskFailsDuringRecovery() {
    LogFixture.fill(LogFixture.open(disk), 45);
    disk.failSync(1);
    var tracked = new TrackingDisk(disk);

    assertThrows(StorageFaultException.class, () -> LogFixture.open(tracked));

    assertEquals(Set.of(), tracked.open);
  }

  private void assertReopensEmptyAt(long next) {
    var log = LogFixture.open(disk.copy());
    assertEquals(next, log.firstIndex());
    assertEquals(next - 1, log.lastIndex());
  }

  /** The header is sector 0, and each batch of the fixture takes two sectors. */
  private void eraseSectors(int from, int to) {
    Path newest = LogFixture.newest(disk);
    byte[] bytes = disk.bytes(newest);
    Arrays.fill(bytes, from * Sector.BYTES, to * Sector.BYTES, (byte) 0);
    disk.damage(newest, bytes);
  }

  private static final class TrackingDisk extends ForwardingDisk {
    final Set<Path> open = new HashSet<>();

    TrackingDisk(Disk disk) {
      super(disk);
    }

    @Override
    protected DiskFile around(Path path, DiskFile file) {
      open.add(path);
      return new ForwardingFile(file) {
        @Override
        public void close() throws IOException {
          open.remove(path);
          super.close();
        }
      };
    }
  }
}
