package io.holdfast.raft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.LogFixture;
import io.holdfast.raft.internal.storage.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskHeadroomTest {
  private static final int SEGMENT = LogFixture.SEGMENT_BYTES;

  private final TellingDisk disk = new TellingDisk();
  private DiskHeadroom room;

  /** A disk whose reported space the test sets. */
  private static final class TellingDisk extends ForwardingDisk {
    private long usable;

    TellingDisk() {
      super(new SimulatedDisk());
    }

    @Override
    public long usableBytes(Path folder) {
      return usable;
    }
  }

  @BeforeEach
  void beginWithoutSegments() {
    room =
        new DiskHeadroom(
            LogFixture.FOLDER, LogFixture.options(LogFixture.scope(disk)), List.<Segment>of());
  }

  @Test
  void shouldRequireSpaceForTheNextSegmentUntilItExists() {
    disk.usable = SEGMENT - 1;
    assertThrows(DiskFullException.class, room::require);
    assertFalse(room.exists());

    disk.usable = 0;
    room.spareMade();
    assertTrue(room.exists());
  }

  @Test
  void shouldRequireFreeSpaceForTheLogsSizePlusOneSegment() {
    room.taken(false, 3 * SEGMENT);
    disk.usable = 4 * SEGMENT - 1;
    assertThrows(DiskFullException.class, room::require);

    disk.usable = 4 * SEGMENT;
    room.require();
    assertTrue(room.exists());
  }

  @Test
  void shouldReportFullWhenTheNextSegmentWouldNotFit() {
    disk.usable = 2 * SEGMENT - 1;
    room.spareMade();
    assertTrue(room.exists());

    room.taken(true, SEGMENT);

    assertFalse(room.exists());
  }

  @Test
  void shouldTrustANoSpaceErrorOverTheReportedFreeSpace() {
    disk.usable = Long.MAX_VALUE;
    room.refused(room.freed());
    assertFalse(room.exists());

    room.require();
    assertTrue(room.exists());
  }

  /** A truncation frees space too late for a concurrent preallocation, which fails. */
  @Test
  void shouldIgnoreANoSpaceErrorFromBeforeSpaceWasFreed() {
    room.taken(false, SEGMENT);
    long freedBefore = room.freed();
    disk.usable = SEGMENT;
    room.freed(SEGMENT);

    room.refused(freedBefore);

    assertTrue(room.exists());
  }

  /** The space that a running preallocation has already taken counts towards its total. */
  @Test
  void shouldNotReportAFullDiskWhenASegmentIsDeletedDuringPreallocation() {
    room.taken(false, SEGMENT);
    disk.usable = 2 * SEGMENT;
    room.require();

    disk.usable = SEGMENT / 2;
    room.freed(SEGMENT);

    assertTrue(room.exists());
  }
}
