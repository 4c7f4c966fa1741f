package io.holdfast.raft.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.ForwardingDisk;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a standalone group completes every waiting call, however a step ends. */
@Tag("G15")
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class StandaloneGroupTest {
  private final GroupStorage storage;
  private final Told told = new Told();
  private volatile boolean failing;

  StandaloneGroupTest(@TempDir Path folder) {
    var scope = StorageScope.standalone().over(new Failing(Disk.real()));
    this.storage =
        new GroupStorage(
            SegmentedLog.open(folder.resolve("log"), LogOptions.in(scope)),
            VoteFile.open(folder.resolve("vote"), scope),
            SnapshotFolder.open(folder.resolve("snapshots"), scope));
  }

  @AfterEach
  void closeFiles() {
    storage.log().close();
    storage.vote().close();
    storage.snapshots().close();
  }

  @Test
  void shouldRunTheReclaimCallbackEvenIfCompactionAndTheStopListenerFail() throws Exception {
    var background = Executors.newSingleThreadExecutor();
    try (var group = open(background)) {
      write(group);
      write(group);
      var first = new CompletableFuture<Void>();
      group.makeRoom(() -> first.complete(null));
      first.get();
      told.throwing = true;
      write(group);
      var taken = new CompletableFuture<Void>();
      group.takeSnapshot(() -> taken.complete(null));
      taken.get();
      failing = true;
      var second = new CompletableFuture<Void>();

      group.makeRoom(() -> second.complete(null));

      second.get(20, TimeUnit.SECONDS);
      assertTrue(told.stopped.get(20, TimeUnit.SECONDS) != null);
    } finally {
      background.shutdown();
    }
  }

  @Test
  void shouldAcceptAnotherSnapshotAsSoonAsOneHasCompleted() {
    var status = new StandaloneSnapshots.Status(1, true, false);
    storage.log().append(List.of(new LogRecord(1, 1, LogEntryCodec.DATA, new byte[] {1})));
    var snapshots =
        new StandaloneSnapshots(
            new Member(1, 0),
            storage,
            new GuardedLog(storage.log(), told),
            Runnable::run,
            told,
            new StandaloneSnapshots.Group() {
              @Override
              public void step(Consumer<StandaloneSnapshots.Status> step, Runnable late) {
                step.accept(status);
              }

              @Override
              public void stop(String what, Throwable cause) {
                throw new AssertionError(what, cause);
              }
            });
    var busy = new CompletableFuture<Boolean>();

    snapshots.capture(status, () -> busy.complete(snapshots.areSaving()));

    assertTrue(storage.snapshots().latest().isPresent());
    assertFalse(busy.join());
  }

  @Test
  void shouldFailEveryOperationAfterClose() {
    var group = open(Runnable::run);
    group.close();
    var ended = new CompletableFuture<Void>();
    var made = new CompletableFuture<Void>();

    group.takeSnapshot(() -> ended.complete(null));
    group.makeRoom(() -> made.complete(null));

    assertTrue(ended.isDone());
    assertTrue(made.isDone(), "whoever asked for room waits for ever");
  }

  @Test
  void shouldNotBlockWhenClosedFromACommitCallback() throws Exception {
    var group = open(Runnable::run);
    long term = told.leading.get();
    var took = new CompletableFuture<Duration>();

    group.propose(
        term,
        new byte[] {1},
        new Waited() {
          @Override
          public void committed() {
            long began = System.nanoTime();
            group.close();
            took.complete(Duration.ofNanos(System.nanoTime() - began));
          }
        });

    assertTrue(
        took.get().compareTo(Duration.ofSeconds(4)) < 0,
        () -> "it waited for itself, " + took.join());
  }

  @Test
  void shouldRecordTheLastIncludedIndexAndTermInASnapshot() throws Exception {
    try (var group = open(Runnable::run)) {
      write(group);
      write(group);
      long last = storage.log().lastIndex();
      var done = new CompletableFuture<Void>();

      group.takeSnapshot(() -> done.complete(null));

      done.get();
      var meta = storage.snapshots().latest().orElseThrow().meta();
      assertEquals(last, meta.lastIncludedIndex());
      assertEquals(told.leading.get(), meta.lastIncludedTerm());
    }
  }

  private StandaloneGroup open(Executor background) {
    var self = new Member(1, 0);
    var settings = new GroupSettings("g", self, List.of(self), Duration.ofSeconds(1), 1 << 20);
    return StandaloneGroup.open(settings, storage, background, told);
  }

  private void write(StandaloneGroup group)
      throws InterruptedException, ExecutionException, TimeoutException {
    var written = new Waited();
    group.propose(told.leading.get(), new byte[] {1}, written);
    assertFalse(written.failed.get(20, TimeUnit.SECONDS));
  }

  private static class Waited implements Proposal {
    final CompletableFuture<Boolean> failed = new CompletableFuture<>();

    @Override
    public void committed() {
      failed.complete(false);
    }

    @Override
    public void failed(Supplier<? extends HoldfastException> cause) {
      failed.complete(true);
    }
  }

  /** Writes nothing when it is to fail. */
  private final class Failing extends ForwardingDisk {
    Failing(Disk disk) {
      super(disk);
    }

    @Override
    protected DiskFile around(Path path, DiskFile file) {
      return new ForwardingFile(file) {
        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
          if (failing) {
            throw new IOException("planted");
          }
          super.write(bytes, position);
        }
      };
    }
  }

  private static final class Captured implements AppliedState.Captured {
    @Override
    public long appliedIndex() {
      return 1;
    }

    @Override
    public int form() {
      return 1;
    }

    @Override
    public long hash() {
      return 1;
    }

    @Override
    public void writeTo(OutputStream sink) throws IOException {
      sink.write(1);
    }
  }

  private static final class Told extends QuietReplica {
    final CompletableFuture<Long> leading = new CompletableFuture<>();
    final CompletableFuture<HoldfastException> stopped = new CompletableFuture<>();
    volatile boolean throwing;

    @Override
    public void apply(long index, long term, ByteBuffer entry, @Nullable Proposal own) {}

    @Override
    public boolean refused(Proposal own) {
      return false;
    }

    @Override
    public void leading(long term) {
      leading.complete(term);
    }

    @Override
    public AppliedState.Captured capture() {
      return new Captured();
    }

    @Override
    public void stopped(HoldfastException cause) {
      stopped.complete(cause);
      if (throwing) {
        throw new IllegalStateException("planted");
      }
    }
  }
}
