package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.FailingFiles.Lack;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.SegmentAllocator;
import io.holdfast.raft.internal.store.DurableStore;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts or closes does not wait for a resource. */
@Tag("G15")
class StartShortageTest {
  private final FaultLatch latch = new FaultLatch(fault -> {});
  @TempDir Path folder;

  @Test
  void shouldUnlockTheDirectoryIfTheHistoryCannotBeOpened() throws IOException {
    open(folder);
    Files.writeString(folder.resolve("vote/history"), "");
    var files =
        new ForwardingFileSystem() {
          @Override
          void before(String call, Path file) throws IOException {
            if (call.equals("open") && file.toString().endsWith("history")) {
              throw new FileSystemException(file.toString(), null, "Too many open files");
            }
          }
        };

    var refused = assertThrows(HoldfastException.class, () -> open(files.view(folder)));

    assertTrue(refused.getMessage().contains("descriptors"), refused::getMessage);
    assertEquals(0, files.openChannels());
    open(folder);
  }

  @Test
  void shouldPrepareASegmentAfterAnUnfinishedOneCouldNotBeDeleted() {
    var files = new FailingFiles();
    var scope = new StorageScope(1, 1, Presence.MAY_BE_NEW, Disk.real(), fault -> {});
    var allocator =
        new SegmentAllocator(files.view(folder), LogOptions.in(scope), latch, List.of());
    files.fail(Lack.SPACE, 4, Integer.MAX_VALUE);

    assertThrows(DiskFullException.class, allocator::prepare);

    assertFalse(latch.tripped());
    files.heal();
    allocator.prepare();
    assertTrue(allocator.hasRoomAhead());
  }

  @Test
  void shouldTraceALaterRefusalToAShortageButNotAFailedSync() {
    var noSpace = new IOException("No space left on device");
    assertTrue(
        Shortage.caused(
            latch.failed("writing", folder, new Disk.NoSpaceException("full", noSpace))));
    assertTrue(Shortage.caused(assertThrows(StorageFaultException.class, latch::check)));

    var synced = new FaultLatch(fault -> {});
    assertFalse(Shortage.caused(synced.failed("syncing", folder, noSpace)));
    assertFalse(Shortage.caused(assertThrows(StorageFaultException.class, synced::check)));
  }

  private static void open(Path data) {
    DurableStore.open(DurableStoreOptions.at(data).build()).close();
  }
}
