package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.raft.internal.engine.LogEntryCodec;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.QuietReplica;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.DiskFullException;
import io.holdfast.raft.internal.storage.LogRecord;
import io.holdfast.raft.internal.storage.SimulatedDisk;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.LogOptions;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class JRaftLogStorageTest {
  private static final PeerId SELF = PeerIds.of(new Member(1, 0));
  private static final PeerId OTHER = PeerIds.of(new Member(2, 0));

  @TempDir private Path folder;

  @Test
  void shouldPermanentlyClearTheSoleVoterFlagOnceASecondVoterIsAppended() {
    var sole = new SoleVoter(SELF, voters -> {});
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, new Unused(), sole);
      assertTrue(log.appendEntry(configuration(1, List.of(SELF))));
      assertTrue(sole.isSoleVoter());

      assertTrue(log.appendEntry(configuration(2, List.of(SELF, OTHER))));
      assertFalse(sole.isSoleVoter(), "the other voter may acknowledge writes from now on");
      assertTrue(log.appendEntry(configuration(3, List.of(SELF))));
    }

    var restarted = new SoleVoter(SELF, voters -> {});
    try (var disk = open()) {
      var options = new LogStorageOptions();
      options.setConfigurationManager(new ConfigurationManager());
      assertTrue(new JRaftLogStorage(disk, new Unused(), restarted).init(options));
      assertEquals(3, disk.lastIndex());
    }
    assertFalse(restarted.isSoleVoter());
  }

  @Test
  void shouldNotReturnCachedEntriesAfterATruncationOrReset() {
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, new Unused(), new SoleVoter(SELF, voters -> {}));
      log.appendEntries(List.of(data(1), data(2), data(3)));
      log.getEntry(3).getData().getLong();
      assertEquals(1000, log.getEntry(3).getData().remaining());
      log.truncateSuffix(1);
      assertNull(log.getEntry(3));
      var replacement = data(2);
      replacement.setId(new LogId(2, 5));
      log.appendEntries(List.of(replacement));
      assertEquals(5, log.getEntry(2).getId().getTerm());
      log.truncatePrefix(3);
      assertNull(log.getEntry(2));
      log.reset(2);
      assertNull(log.getEntry(2));
    }
  }

  @Test
  @Tag("G51")
  void shouldReportAProposalAsStoredOnlyOnceItsOwnEntryIsInTheLog() {
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, new Unused(), new SoleVoter(SELF, voters -> {}));
      var storedAt = new ArrayList<Long>();
      LogEntry own = data(2);
      log.track(own.getData().array(), new OnStored(() -> storedAt.add(disk.lastIndex())));

      log.appendEntry(data(1));
      log.appendEntry(own);

      assertEquals(List.of(2L), storedAt);
    }
  }

  @Test
  void shouldForgetAProposalThatEndsWithoutItsArrayBeingStored() {
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, new Unused(), new SoleVoter(SELF, voters -> {}));
      var remembered = new AtomicInteger();
      var proposal = new OnStored(remembered::incrementAndGet);
      LogEntry copied = data(2);
      LogEntry rejected = data(3);
      ProposalClosure closure = log.track(copied.getData().array(), proposal);
      log.appendEntry(data(1));

      closure.onCommitted();
      log.track(rejected.getData().array(), proposal).run(new Status(RaftError.EBUSY, "busy"));

      log.appendEntries(List.of(copied, rejected));
      assertEquals(0, remembered.get());
    }
  }

  @Test
  void shouldNotReadTheFileForEntriesThatAreStillInFlight() {
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, new Unused(), new SoleVoter(SELF, voters -> {}));
      LogEntry first = data(1);
      log.appendEntry(first);
      log.appendEntries(LongStream.rangeClosed(2, 64).mapToObj(index -> data(index)).toList());
      assertSame(first.getData().array(), log.getEntry(1).getData().array());

      log.appendEntry(data(65));
      assertNotSame(first.getData().array(), log.getEntry(1).getData().array());
    }
  }

  @Test
  void shouldCacheOnlyFourLargeRecords() {
    var large = new LogRecord(1, 1, LogEntryCodec.DATA, new byte[1 << 20]);

    assertEquals(4, RecentRecords.NONE.plus(Collections.nCopies(9, large)).records().size());
  }

  private record OnStored(Runnable action) implements Proposal {
    @Override
    public void stored() {
      action.run();
    }

    @Override
    public void committed() {}

    @Override
    public void failed(Supplier<? extends HoldfastException> cause) {}
  }

  @Test
  void shouldStopTheNodeOnAnyAppendFailure() {
    var told = new ArrayList<HoldfastException>();
    var node =
        new Unused() {
          @Override
          public void stopped(HoldfastException cause) {
            told.add(cause);
          }
        };
    try (var disk = open()) {
      var log = new JRaftLogStorage(disk, node, new SoleVoter(SELF, voters -> {}));
      var unwritable =
          new LogEntry(EntryType.ENTRY_TYPE_DATA) {
            @Override
            public ByteBuffer getData() {
              throw new OutOfMemoryError("planted");
            }
          };
      unwritable.setId(new LogId(1, 1));

      assertFalse(log.appendEntry(unwritable));

      assertEquals(1, told.size());
      assertInstanceOf(OutOfMemoryError.class, told.get(0).getCause());
    }
  }

  /** The engine's own truncation is queued behind the waiting append, on the same thread. */
  @Test
  @Tag("G15")
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void shouldApplyPendingCompactionWhileAnAppendWaitsForSpace() {
    var disk = new SimulatedDisk();
    try (var kept = open(disk)) {
      var waits = new Waits();
      var log = new JRaftLogStorage(kept, waits, new SoleVoter(SELF, voters -> {}));
      waits.onFull = () -> log.allowCompactionBefore(kept.lastIndex());
      long index = 0;
      while (disk.files().size() < 3) {
        assertTrue(log.appendEntry(data(++index)));
      }
      disk.capacity(disk.used());

      while (kept.firstIndex() == 1) {
        assertTrue(log.appendEntry(data(++index)));
      }

      assertEquals(List.of("full", "has room"), waits.told);
      assertEquals(index, kept.lastIndex());
    }
  }

  @Test
  @Tag("G15")
  void shouldFinishQueuedWritesAfterASnapshotHasOvertakenABlockedAppend() {
    var disk = new SimulatedDisk();
    try (var kept = open(disk)) {
      var waits = new Waits();
      var log = new JRaftLogStorage(kept, waits, new SoleVoter(SELF, voters -> {}));
      waits.onFull =
          () -> {
            log.allowCompactionBefore(100);
            disk.capacity(Long.MAX_VALUE);
          };
      disk.capacity(disk.used());
      while (waits.told.isEmpty()) {
        assertTrue(log.appendEntry(data(kept.lastIndex() + 1)));
      }
      assertTrue(kept.firstIndex() > 3);

      // A new leader had replaced these entries before the snapshot was taken.
      assertTrue(log.truncateSuffix(1));
      assertTrue(log.appendEntry(data(2)));
      assertEquals(2, kept.lastIndex());
      assertTrue(log.truncatePrefix(100));
    }
    try (var reopened = open(disk)) {
      assertEquals(100, reopened.firstIndex());
    }
  }

  @Test
  @Tag("G13")
  void shouldNotStoreAVoteAfterItsTermCouldNotBeStored() {
    var disk = new SimulatedDisk();
    var file = VoteFile.open(Path.of("/node/vote"), StorageScope.standalone().over(disk));
    var node =
        new Unused() {
          @Override
          public void stopped(HoldfastException cause) {}
        };
    var votes = new JRaftMetaStorage(file, node, new ElectionTimes(Duration.ofSeconds(1)));
    disk.capacity(0);
    assertFalse(votes.setTermAndVotedFor(1, PeerId.emptyPeer()));
    disk.capacity(Long.MAX_VALUE);

    assertFalse(votes.setVotedFor(OTHER));
    assertEquals(VoteFile.Vote.NONE, file.read());
  }

  /** Tolerates a full disk. */
  private static final class Waits extends Unused {
    private final List<String> told = new ArrayList<>();
    private Runnable onFull = () -> {};

    @Override
    public void diskFull(DiskFullException cause) {
      told.add("full");
      onFull.run();
    }

    @Override
    public void diskHasRoom() {
      told.add("has room");
    }
  }

  private static LogEntry data(long index) {
    var entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, 1));
    entry.setData(ByteBuffer.allocate(1000));
    return entry;
  }

  private SegmentedLog open() {
    return open(Disk.real());
  }

  private SegmentedLog open(Disk disk) {
    return SegmentedLog.open(
        folder,
        LogOptions.in(StorageScope.standalone().over(disk))
            .segmentBytes(8 << 10)
            .markAfterIdle(Duration.ZERO));
  }

  private static LogEntry configuration(long index, List<PeerId> voters) {
    var entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, 1));
    entry.setPeers(voters);
    return entry;
  }

  /** Fails the test if the log reports anything to its node, because no fault is expected. */
  private static class Unused extends QuietReplica {
    @Override
    public void apply(long index, long term, ByteBuffer entry, @Nullable Proposal own) {
      throw new AssertionError();
    }

    @Override
    public boolean refused(Proposal own) {
      throw new AssertionError();
    }

    @Override
    public void leading(long term) {
      throw new AssertionError();
    }

    @Override
    public void notLeading() {
      throw new AssertionError();
    }

    @Override
    public AppliedState.Captured capture() {
      throw new AssertionError();
    }

    @Override
    public void restore(InputStream snapshot) {
      throw new AssertionError();
    }

    @Override
    public void stopped(HoldfastException cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void diskFull(DiskFullException cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void diskHasRoom() {
      throw new AssertionError();
    }

    @Override
    public void snapshotTaken(long index, long bytes, Duration took) {
      throw new AssertionError();
    }
  }
}
