package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.internal.backup.BackupDraft;
import io.holdfast.kv.internal.backup.BackupFormat;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.store.MemoryStore;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("G46")
@Timeout(120)
@Tag("extended")
class RecoveryTest {
  private static final Recovery RECOVERY = Recovery.with(RecoveryOptions.DEFAULT);

  @TempDir Path folder = Path.of("");

  private Path backup() {
    return folder.resolve("backup");
  }

  private Path target() {
    return folder.resolve("target");
  }

  private static LocalStore open(Path directory) {
    return DurableStore.open(DurableStoreOptions.at(directory).build());
  }

  /** Writes two values, takes a backup, and returns a third value. */
  private Entry populate(LocalStore store) throws Exception {
    try (store;
        var draft = new BackupDraft(backup())) {
      Bucket bucket = store.createBucket(BucketConfig.builder("B").history(5).build());
      bucket.put("k", "one");
      bucket.put("k", "two");
      BackupFormat.write(Waiting.on(store.capture())::writeTo, draft.sink());
      draft.commit();
      bucket.put("k", "three");
      return bucket.get("k").orElseThrow();
    }
  }

  private Entry populate() throws Exception {
    return populate(MemoryStore.open());
  }

  /** Checks the history and that the next write exceeds both parts of {@code before}. */
  private static FencingToken assertContinues(
      Path directory, FencingToken before, String... history) throws Exception {
    try (var store = open(directory)) {
      Bucket bucket = store.bucket("B");
      assertEquals(
          List.of(history),
          bucket.history("k").items().stream().map(entry -> entry.value().utf8()).toList());
      assertEquals(0, bucket.status().traceFloor(), "a rollback to any revision is still possible");
      bucket.put("k", "new");
      FencingToken next = bucket.get("k").orElseThrow().token();
      assertTrue(
          next.incarnation() > before.incarnation() && next.revision() > before.revision(),
          next + " after " + before);
      return next;
    }
  }

  static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static void assertMessage(String expected, Exception failure) {
    assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure::toString);
  }

  @Test
  void shouldIssueHigherFencingTokensAfterEachRestore() throws Exception {
    FencingToken last = populate().token();
    for (String name : List.of("first", "second")) {
      RECOVERY.restore(backup(), folder.resolve(name));
      last = assertContinues(folder.resolve(name), last, "one", "two");
    }
  }

  @Test
  void shouldEndTheDirectoryIdWithTheIncarnationOfTheTokenFloor() throws Exception {
    populate();

    long floor = RECOVERY.restore(backup(), target()).tokenFloor().incarnation();

    String id = DataDirectory.identityAt(target(), Disk.real()).orElseThrow().clusterId();
    assertTrue(id.matches("restored-[0-9a-f-]{36}-" + floor), id);
  }

  @Test
  void shouldRequireAMinimumFencingTokenToRestoreIfTheClockIsBehind() throws Exception {
    var floor = new FencingToken(populate().token().incarnation() + 1_000_000, 77);
    assertMessage(
        "--token-floor",
        assertThrows(
            InvalidArgumentException.class,
            () ->
                new DirectoryRecovery(RecoveryOptions.DEFAULT, Disk.real(), () -> Instant.EPOCH)
                    .restore(backup(), target())));

    new DirectoryRecovery(
            new RecoveryOptions(floor, null, ProgressListener.NONE),
            Disk.real(),
            () -> Instant.EPOCH)
        .restore(backup(), target());

    assertContinues(target(), floor, "one", "two");
  }

  @Test
  void shouldRejectABackupThatIsTruncatedCorruptOrFromANewerRelease() throws Exception {
    populate();
    byte[] whole = Files.readAllBytes(backup());
    for (int at = 0; at < whole.length; at++) {
      assertMessage("truncated", rejection(Arrays.copyOf(whole, at)));
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      assertMessage(backup().toString(), rejection(flipped));
    }
    assertMessage("after the end", rejection(Arrays.copyOf(whole, whole.length + 1)));
    int lastByteOfVersion = Long.BYTES + Integer.BYTES - 1; // after the magic number
    whole[lastByteOfVersion]++;
    assertMessage("newer release", rejection(whole));
    assertFalse(Files.exists(target()));
  }

  private DamagedException rejection(byte[] content) throws IOException {
    Files.write(backup(), content);
    return assertThrows(DamagedException.class, () -> RECOVERY.restore(backup(), target()));
  }

  @Test
  void shouldRefuseToOpenARestoreThatFailedOnAFullDisk() throws Exception {
    Entry last = populate();
    assertThrows(
        DiskFullException.class,
        () ->
            new DirectoryRecovery(
                    RecoveryOptions.DEFAULT, FaultyDisk.withCapacity(1 << 20), Instant::now)
                .restore(backup(), target()));
    assertMessage(
        "did not finish", assertThrows(DirectoryRefusedException.class, () -> open(target())));

    RECOVERY.restore(backup(), target());

    assertMessage(
        "not empty",
        assertThrows(DirectoryRefusedException.class, () -> RECOVERY.restore(backup(), target())));
    assertContinues(target(), last.token(), "one", "two");
  }

  @Test
  void shouldChangeNothingIfTheDirectoryIsInUseOrRecoveryIsDeclined() throws Exception {
    Entry last = populate(open(target()));
    assertThrows(
        CancellationException.class,
        () ->
            RECOVERY.recover(
                target(),
                report -> {
                  throw new CancellationException();
                }));

    try (var store = open(target())) {
      assertMessage(
          "in use",
          assertThrows(
              DirectoryRefusedException.class, () -> RECOVERY.recover(target(), report -> {})));
      assertEquals(last, store.bucket("B").get("k").orElseThrow());
    }
  }

  @Test
  void shouldFinishARecoveryDespiteACrashAfterEveryFileMove() throws Exception {
    Entry last = populate(open(target()));
    var crashing =
        new ForwardingDisk(Disk.real()) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            super.rename(from, to);
            if (Files.exists(target().resolve("installing"))) {
              throw new IOException("planted");
            }
          }
        };
    var recovery = new DirectoryRecovery(RecoveryOptions.DEFAULT, crashing, Instant::now);
    // One move to begin, then two each for the identity, log, snapshots and vote.
    for (int move = 0; move < 9; move++) {
      assertThrows(IOException.class, () -> recovery.recover(target(), report -> {}));
      assertMessage(
          "interrupted", assertThrows(DirectoryRefusedException.class, () -> open(target())));
    }

    assertEquals(Optional.empty(), recovery.recover(target(), report -> {}));

    assertContinues(target(), last.token(), "one", "two", "three");
    try (var old = open(target().resolve("before-recovery"))) {
      assertEquals(last, old.bucket("B").get("k").orElseThrow());
    }
  }

  @Test
  void shouldRejectARestoredDirectoryOnAnyNodeButTheFirst() throws Exception {
    populate();
    try (var cluster = new TestCluster(folder, 3)) {
      RECOVERY.restore(backup(), cluster.directory(2));

      assertMessage(
          "only on the first node",
          assertThrows(
              DirectoryRefusedException.class, () -> cluster.begin(2, options -> options)));
    }
  }
}
