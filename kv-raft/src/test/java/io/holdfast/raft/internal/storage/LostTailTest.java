package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.storage.log.Sector;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A log that lost its end, together with the mark in it, is damaged and not merely torn. */
@Tag("G11")
@Tag("extended")
class LostTailTest {
  private static final Path POSITION = LogFixture.FOLDER.resolve("position");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final SimulatedDisk disk = new SimulatedDisk();

  @Test
  void shouldNeverSilentlyLoseRecordsWhenAClosedLogIsTruncated() {
    var log = LogFixture.open(disk);
    LogFixture.fill(log, 45);
    log.truncateAfter(40);
    LogModel written = LogFixture.fill(log, 50);
    log.close();
    Path newest = LogFixture.newest(disk);
    byte[] sound = disk.bytes(newest);

    int refused = 0;
    for (int from = 0; from < sound.length; from += 64) {
      byte[] cut = Arrays.copyOf(sound, from);
      for (byte[] damaged : new byte[][] {cut, Arrays.copyOf(cut, sound.length)}) {
        var copy = disk.copy();
        copy.damage(newest, damaged);
        try {
          assertTrue(LogModel.of(LogFixture.open(copy)).matches(written), "lost from " + from);
        } catch (DamagedFileException expected) {
          refused++;
        }
      }
    }
    assertTrue(refused > sound.length / 64, refused + " refusals");
  }

  @ParameterizedTest
  @EnumSource(Fsync.class)
  void shouldDetectALostLastBatchOfAnIdleLogThatWasNeverClosed(Fsync fsync) throws Exception {
    try (var log = openMaintained(fsync)) {
      LogFixture.fill(log, 6);

      Eventually.until(TIMEOUT, "the loss to be detected", this::detectsLossOfLastBatch);
    }
  }

  @Test
  void shouldRateLimitUpdatesOfThePositionFileOfABusyLog() throws Exception {
    var versions = new AtomicInteger();
    long start = System.nanoTime();
    try (var log = openMaintained(Fsync.SYNC)) {
      byte[][] last = {new byte[0]};
      Eventually.until(
          TIMEOUT,
          "two recorded positions",
          () -> {
            LogFixture.fill(log, log.lastIndex() + 1);
            byte[] now = disk.exists(POSITION) ? disk.bytes(POSITION) : last[0];
            if (!Arrays.equals(now, last[0])) {
              last[0] = now;
              versions.incrementAndGet();
            }
            return versions.get() == 2;
          });
    }
    assertTrue(System.nanoTime() - start >= Duration.ofSeconds(1).toNanos());
  }

  @Test
  void shouldOpenAnOlderLogThatHasNoPositionFile() {
    var log = LogFixture.open(disk);
    LogFixture.fill(log, 6);
    log.close();
    disk.lose(POSITION);

    try (var reopened = LogFixture.open(disk)) {
      assertEquals(6, reopened.lastIndex());
    }
    assertTrue(detectsLossOfLastBatch());
  }

  @Test
  void shouldRejectADamagedPositionFile() {
    var log = LogFixture.open(disk);
    LogFixture.fill(log, 6);
    log.close();
    disk.damage(POSITION, new byte[disk.bytes(POSITION).length]);

    var error = assertThrows(DamagedFileException.class, () -> LogFixture.open(disk));

    assertEquals(POSITION, error.file());
  }

  private SegmentedLog openMaintained(Fsync fsync) {
    return SegmentedLog.open(
        LogFixture.FOLDER,
        LogFixture.options(LogFixture.scope(disk))
            .fsync(fsync)
            .markAfterIdle(Duration.ofMillis(10)));
  }

  /** The log holds two batches of two sectors each, after the header. */
  private boolean detectsLossOfLastBatch() {
    var copy = disk.copy();
    Path newest = LogFixture.newest(copy);
    byte[] bytes = copy.bytes(newest);
    Arrays.fill(bytes, 3 * Sector.BYTES, bytes.length, (byte) 0);
    copy.damage(newest, bytes);
    try {
      assertEquals(3, LogFixture.open(copy).lastIndex());
      return false;
    } catch (DamagedFileException expected) {
      return true;
    }
  }
}
