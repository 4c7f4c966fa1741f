package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.read.ReadBarrier;
import io.holdfast.raft.internal.storage.LogFixture;
import io.holdfast.raft.internal.storage.SimulatedDisk;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import io.holdfast.testkit.Eventually;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What one real follower acknowledges. Each entry contains its index. */
@Tag("G9")
@Tag("G15")
@Timeout(60)
class FollowerAppendsTest {
  private static final long TERM = 2;
  private static final long SNAPSHOT = 10;

  private final String name = "g" + UUID.randomUUID();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final SimulatedDisk disk = new SimulatedDisk();
  private final CompletableFuture<Void> full = new CompletableFuture<>();
  private SegmentedLog log;
  private ConsensusGroup group;

  /** The snapshot is ahead of the log, as after a crash during a stalled sync. */
  @BeforeEach
  void open() {
    var scope = LogFixture.scope(disk);
    var meta =
        SnapshotMeta.newBuilder()
            .setLastIncludedIndex(SNAPSHOT)
            .setLastIncludedTerm(TERM)
            .addAllPeers(List.of(id(1), id(2), id(3)))
            .build();
    var snapshots = SnapshotFolder.open(Path.of("/node/snapshots"), scope);
    snapshots.begin(new SnapshotFolder.Meta(SNAPSHOT, TERM, meta.toByteArray())).commit();
    var vote = VoteFile.open(Path.of("/node/vote"), scope);
    vote.write(new VoteFile.Vote(TERM, ""));
    log = SegmentedLog.open(LogFixture.FOLDER, LogFixture.options(scope));
    var members = List.of(new Member(1, 0), new Member(2, 0), new Member(3, 0));
    var settings =
        new GroupSettings(name, members.get(0), members, Duration.ofMinutes(20), 1 << 20);
    var replica =
        (Replica)
            Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) ->
                    method.getName().equals("diskFull") && full.complete(null));
    group =
        ConsensusGroups.open(
            settings, new GroupStorage(log, vote, snapshots), peers, Runnable::run, replica);
  }

  @AfterEach
  void close() {
    group.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 7, SNAPSHOT})
  void shouldAcknowledgeEntriesWithinItsSnapshot(long last) throws Exception {
    assertTrue(isAcknowledged(send(entries(4, last))));
  }

  @Test
  void shouldStoreTheEntriesOfARequestThatLieBeyondItsSnapshot() throws Exception {
    assertTrue(isAcknowledged(send(entries(7, 12))));
    assertEquals(12, log.lastIndex());
    assertEquals(data(11), ByteString.copyFrom(log.read(11).data()));
    assertEquals(data(12), ByteString.copyFrom(log.read(12).data()));
  }

  /** A leader steps back this far while a follower of an earlier release refuses its requests. */
  @Test
  void shouldAcceptRequestsThatBeginWithTheFirstEntry() throws Exception {
    assertFalse(isAcknowledged(send(entries(0, 12).setPrevLogTerm(0).setTerm(TERM - 1))));
    assertTrue(isAcknowledged(send(entries(0, SNAPSHOT).setPrevLogTerm(0))));
    assertTrue(isAcknowledged(send(entries(0, 12).setPrevLogTerm(0))));
    assertEquals(12, log.lastIndex());
    assertEquals(data(11), ByteString.copyFrom(log.read(11).data()));
  }

  @Test
  void shouldReportNoCommitIndexInsteadOfFailingOnceClosed() {
    group.close();

    assertEquals(0, group.committed());
  }

  @Test
  void shouldRefuseAGapAConflictAndAFormerLeader() throws Exception {
    assertFalse(isAcknowledged(send(entries(11, 12))));
    assertFalse(isAcknowledged(send(entries(SNAPSHOT, 12).setPrevLogTerm(TERM - 1))));
    assertFalse(isAcknowledged(send(entries(4, 7).setTerm(TERM - 1))));
  }

  @Test
  void shouldAcknowledgeAStraddlingRequestOnlyOnceItIsStored() throws Exception {
    var reply = blockedOnAFullDisk(entries(7, 30));
    assertFalse(reply.isDone());
    disk.capacity(Long.MAX_VALUE);
    assertTrue(isAcknowledged(reply));
    assertEquals(30, log.lastIndex());
  }

  @Test
  void shouldNotAcknowledgeARepeatedRequestWhenItClosesOnAFullDisk() throws Exception {
    var first = blockedOnAFullDisk(entries(SNAPSHOT, 30));
    var repeated = send(entries(SNAPSHOT, 30));
    group.close();
    assertFalse(isAcknowledged(first));
    assertFalse(isAcknowledged(repeated));
  }

  @Test
  void shouldNotAcknowledgeEntriesThatItHasOnlyApplied() throws Exception {
    var first = blockedOnAFullDisk(entries(SNAPSHOT, 30));
    assertTrue(group.learnCommitted(new Member(2, 0), TERM, 30));
    var read = new ReadBarrier(() -> false, group::confirmReads);
    Eventually.until(Duration.ofSeconds(30), "the commit", () -> group.committed() == 30);
    var applied = read.await();
    peers
        .unanswered
        .take()
        .complete(ReadIndexResponse.newBuilder().setSuccess(true).setIndex(30).build(), null);
    applied.get();

    assertFalse(isAcknowledged(send(entries(SNAPSHOT, 30))));
    disk.capacity(Long.MAX_VALUE);
    assertTrue(isAcknowledged(first));
    assertTrue(isAcknowledged(send(entries(SNAPSHOT, 30))));
  }

  private CompletableFuture<Message> blockedOnAFullDisk(AppendEntriesRequest.Builder request)
      throws Exception {
    disk.capacity(disk.used());
    var reply = send(request);
    full.get();
    return reply;
  }

  private CompletableFuture<Message> send(AppendEntriesRequest.Builder request) {
    return peers.ask(request.build());
  }

  private static boolean isAcknowledged(CompletableFuture<Message> reply) throws Exception {
    return reply.get() instanceof AppendEntriesResponse response && response.getSuccess();
  }

  private AppendEntriesRequest.Builder entries(long previous, long last) {
    var request =
        AppendEntriesRequest.newBuilder()
            .setGroupId(name)
            .setServerId(id(2))
            .setPeerId(id(1))
            .setTerm(TERM)
            .setPrevLogIndex(previous)
            .setPrevLogTerm(TERM)
            .setCommittedIndex(0);
    for (long index = previous + 1; index <= last; index++) {
      request.addEntries(
          EntryMeta.newBuilder()
              .setTerm(TERM)
              .setType(EntryType.ENTRY_TYPE_DATA)
              .setDataLen(data(index).size()));
      request.setData(request.getData().concat(data(index)));
    }
    return request;
  }

  private static ByteString data(long index) {
    return ByteString.copyFromUtf8(Long.toString(index).repeat(300));
  }

  private static String id(int number) {
    return PeerIds.of(new Member(number, 0)).toString();
  }
}
