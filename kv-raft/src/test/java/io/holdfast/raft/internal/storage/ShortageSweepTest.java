package io.holdfast.raft.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.disk.DescriptorReserve;
import io.holdfast.raft.internal.disk.WaitingDisk;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.storage.FailingFiles.Lack;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fails the first, second and every further file operation of each activity of the storage. */
@Tag("G15")
@Tag("G16")
@Tag("extended")
@Timeout(120)
class ShortageSweepTest {
  /** More than there are spare descriptors, so that an operation has to wait. */
  private static final int LASTING_FAILURES = 9;

  private static final byte[] STATE = new byte[100_000];

  enum Activity {
    FIRST_START,
    RESTART,
    APPEND,
    VOTE,
    SNAPSHOT,
    DOWNLOAD,
    COMPACTION,
    STOP
  }

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void shouldResumeAfterAnyShortageButStopAfterAFailedSync(Activity activity) throws Exception {
    for (Lack lack : List.of(Lack.SPACE, Lack.QUOTA, Lack.DESCRIPTORS, Lack.SYNC)) {
      int nth = 1;
      while (new Run(activity, lack).play(nth, 1)) {
        assertTrue(new Run(activity, lack).play(nth++, LASTING_FAILURES));
      }
      System.out.println(activity + ", " + lack + ": " + (nth - 1) + " operations");
      assertTrue(nth > 1, "no operation failed");
    }
  }

  @Test
  void shouldRefuseASecondOpenOfADirectoryWhoseHolderWasNotRecorded() {
    var files = new FailingFiles();
    Path root = files.view(folder);
    DirectoryLock.take(root).close();
    files.fail(Lack.SPACE, 1, Integer.MAX_VALUE);
    var lock = DirectoryLock.take(root);
    assertThrows(DirectoryRefusedException.class, () -> DirectoryLock.take(root.resolve(".")));
    assertThrows(DirectoryRefusedException.class, () -> DirectoryLock.share(root));
    assertEquals(1, files.openChannels(), "closing a second channel would release the lock");
    lock.close();
    DirectoryLock.take(root).close();
  }

  private final class Run {
    private final FailingFiles files = new FailingFiles();
    private final List<HoldfastException> fatal = new ArrayList<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Activity activity;
    private final Lack lack;
    private final Path root;
    private SegmentedLog log;
    private VoteFile vote;
    private SnapshotFolder snapshots;
    private HistoryFile history;
    private long appended;
    private long voted;
    private long saved;

    Run(Activity activity, Lack lack) throws IOException {
      this.activity = activity;
      this.lack = lack;
      this.root = files.view(Files.createTempDirectory(folder, "run").resolve("data"));
    }

    /** Returns whether the activity has an nth operation. */
    boolean play(int nth, int times) throws Exception {
      if (activity != Activity.FIRST_START) {
        start();
        append(20);
        save(3);
        history.write(new byte[] {1});
      }
      if (activity == Activity.RESTART) {
        stop();
      }
      files.fail(lack, nth, times);
      try {
        act();
        assertFalse(lack == Lack.SYNC && files.failures() > 0 && fatal.isEmpty(), files::toString);
      } catch (HoldfastException e) {
        requireRefusal(e);
      }
      files.heal();
      boolean running =
          !List.of(Activity.FIRST_START, Activity.RESTART, Activity.STOP).contains(activity);
      if (running && lack != Lack.SYNC) {
        assertEquals(List.of(), fatal, files::toString);
        act();
      } else if (running && files.failures() > 0) {
        assertEquals(1, fatal.size(), files::toString);
      }
      stop();
      assertEquals(0, files.openChannels(), files::toString);
      requireNoLoss();
      return files.failures() > 0;
    }

    private void requireRefusal(HoldfastException refusal) {
      String message = refusal.getMessage();
      if (refusal instanceof DamagedFileException
          || !message.contains(lack.resource)
          || (lack != Lack.SYNC && message.matches(".*(permissions|fix the disk|may write).*"))) {
        throw new AssertionError(files.toString(), refusal);
      }
    }

    private void requireNoLoss() throws Exception {
      start();
      assertTrue(log.lastIndex() >= appended && vote.read().term() >= voted, files::toString);
      assertTrue(
          snapshots.latest().map(each -> each.meta().lastIncludedIndex()).orElse(0L) >= saved);
      for (long index = log.firstIndex(); index <= appended; index++) {
        assertArrayEquals(LogFixture.batch(index, 1, 1500).get(0).data(), log.read(index).data());
      }
      log.scrub();
      stop();
    }

    private void act() throws Exception {
      switch (activity) {
        case FIRST_START, RESTART -> start();
        case APPEND -> {
          append(3);
          log.prepareSegment();
          log.mark();
          log.recordPosition();
        }
        case VOTE -> {
          vote.write(new VoteFile.Vote(voted + 1, "n2"));
          voted++;
          history.write(new byte[] {2});
        }
        case SNAPSHOT -> save(saved + 1);
        case DOWNLOAD -> download();
        case COMPACTION -> log.truncateBefore(log.firstIndex() + 7);
        case STOP -> stop();
      }
    }

    private void append(int records) {
      for (int i = 0; i < records; i++) {
        log.append(LogFixture.batch(appended + 1, 1, 1500));
        appended++;
      }
    }

    private void save(long index) throws IOException {
      try (var draft = snapshots.begin(new SnapshotFolder.Meta(index, 1, new byte[0]))) {
        draft.sink().write(STATE);
        draft.commit();
        saved = index;
      }
    }

    private void download() throws IOException {
      byte[] source =
          Files.readAllBytes(Path.of(snapshots.latest().orElseThrow().file().toString()));
      try (var draft = snapshots.beginCopy()) {
        draft.sink().write(source);
        draft.commit();
      }
      log.reset(appended + 1);
    }

    private void start() {
      var disk = new WaitingDisk(new DescriptorReserve(Disk.real()));
      var directory =
          keep(DataDirectory.open(root, new DataDirectory.Identity("c", "n1", 0), disk));
      var scope = directory.scope(fatal::add);
      snapshots = keep(SnapshotFolder.open(directory.snapshotFolder(), scope));
      log = keep(SegmentedLog.open(directory.logFolder(), LogFixture.options(scope)));
      vote = keep(VoteFile.open(directory.voteFolder(), scope));
      directory.markMember();
      new NodeListFile(directory.voteFolder(), scope).store("list");
      history = new HistoryFile(directory.voteFolder(), scope);
      assertTrue(history.read().isPresent() || appended == 0, files::toString);
      keep(disk).start(freeingReplica());
    }

    /** A lasting shortage ends once the node has reported it and failed again. */
    private Replica freeingReplica() {
      return (Replica)
          Proxy.newProxyInstance(
              Replica.class.getClassLoader(),
              new Class<?>[] {Replica.class},
              (proxy, method, arguments) -> {
                if (files.failures() > 1) {
                  files.heal();
                }
                return null;
              });
    }

    private <T extends AutoCloseable> T keep(T part) {
      opened.push(part);
      return part;
    }

    private void stop() throws Exception {
      while (!opened.isEmpty()) {
        opened.pop().close();
      }
    }
  }
}
