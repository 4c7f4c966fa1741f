package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Fsync;
import io.holdfast.raft.internal.storage.LogRecord;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that JRaft and the standalone group can open each other's files. */
@Tag("G9")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class GroupTakeOverTest {
  private static final int ROUNDS = 6;
  private static final int PUTS = 40;
  private static final int SNAPSHOT_ENTRIES = 70;

  private final Path data;

  GroupTakeOverTest(@TempDir Path folder) {
    this.data = folder.resolve("data");
  }

  @Test
  void shouldPreserveDataWhenSwitchingBetweenConsensusImplementations()
      throws InterruptedException {
    long revision = 0;
    for (int round = 0; round < ROUNDS; round++) {
      try (var store = open(round % 2 == 0 ? ConsensusGroups::open : EngineGroup::open)) {
        var bucket =
            round == 0 ? store.createBucket(BucketConfig.of("data")) : store.bucket("data");
        for (int before = 0; before < round * PUTS; before++) {
          assertEquals("value" + before, bucket.get("key" + before).orElseThrow().value().utf8());
        }
        for (int put = round * PUTS; put < (round + 1) * PUTS; put++) {
          long next = bucket.put("key" + put, Bytes.utf8("value" + put));
          assertEquals(++revision, next, "an entry was lost, or applied twice");
        }
      }
    }
  }

  @Test
  void shouldLogTheSameMembershipEntryInANewRaftTermOnEveryStart() {
    for (int round = 0; round < 4; round++) {
      open(round % 2 == 0 ? ConsensusGroups::open : EngineGroup::open).close();
    }

    List<LogRecord> records = records();
    assertEquals(4, records.size(), "each start writes one entry");
    for (int i = 0; i < records.size(); i++) {
      assertEquals(i + 1, records.get(i).term());
      assertEquals(records.get(0).kind(), records.get(i).kind());
      assertEquals(
          text(records.get(1)),
          text(records.get(i)),
          "what the engine writes, which is record 2, is what is written without it");
    }
  }

  @Test
  void shouldReadSnapshotsOfTheOtherGroupImplementation() throws InterruptedException {
    for (int round = 0; round < 4; round++) {
      try (var store = open(round % 2 == 0 ? ConsensusGroups::open : EngineGroup::open)) {
        var bucket =
            round == 0 ? store.createBucket(BucketConfig.of("data")) : store.bucket("data");
        assertEquals(round * 3 * SNAPSHOT_ENTRIES, bucket.keys().items().size());
        for (int put = 0; put < 3 * SNAPSHOT_ENTRIES; put++) {
          bucket.put("key" + round + "." + put, Bytes.utf8("value"));
        }
      }
    }
    String[] snapshots = Objects.requireNonNull(data.resolve("snapshots").toFile().list());
    assertTrue(snapshots.length > 0, "no snapshot was taken, so nothing was tested");
  }

  private static String text(LogRecord members) {
    return new String(members.data(), StandardCharsets.US_ASCII);
  }

  private LocalStore open(ConsensusGroup.Opener opener) {
    return DurableStore.open(
        DurableStoreOptions.at(data).snapshotEvery(Long.MAX_VALUE, SNAPSHOT_ENTRIES).build(),
        opener);
  }

  private List<LogRecord> records() {
    var identity = DataDirectory.identityAt(data, Disk.real()).orElseThrow();
    try (var storage =
        NodeStorage.open(DataDirectory.open(data, identity), Fsync.SYNC, fault -> {})) {
      var records = new ArrayList<LogRecord>();
      for (long at = storage.log().firstIndex(); at <= storage.log().lastIndex(); at++) {
        records.add(Objects.requireNonNull(storage.log().read(at)));
      }
      return records;
    }
  }
}
