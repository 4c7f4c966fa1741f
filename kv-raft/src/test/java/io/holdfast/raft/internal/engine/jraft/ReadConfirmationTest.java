package io.holdfast.raft.internal.engine.jraft;

import static io.holdfast.raft.internal.engine.jraft.ScriptedPeers.appended;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.kv.UnavailableException;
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
import io.holdfast.raft.internal.storage.StorageFaultException;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replies that let one real node confirm a read, and those that must not. */
@Tag("G1")
@Timeout(60)
class ReadConfirmationTest {
  /** The term of the first election. */
  private static final long TERM = 1;

  private final String name = "g" + UUID.randomUUID();
  private final ScriptedPeers peers = new ScriptedPeers();
  private final CompletableFuture<Void> hasRole = new CompletableFuture<>();
  private final CompletableFuture<Long> awaitedCommit = new CompletableFuture<>();
  private final SimulatedDisk disk = new SimulatedDisk();
  private volatile long applied;
  private VoteFile vote;
  private ConsensusGroup group;

  @AfterEach
  void close() {
    group.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldConfirmALeadersReadWhileItsFollowersReply(int voters) throws Exception {
    lead(voters);

    read().get();
  }

  @Test
  void shouldConfirmALeadersReadWithOneOfTwoFollowers() throws Exception {
    lead(3);
    peers.answersReadHeartbeats = false;
    var read = read();

    peers.unanswered.take().complete(null, new IOException("connection reset"));
    peers.unanswered.take().complete(appended(TERM, true), null);

    read.get();
  }

  @ParameterizedTest
  @CsvSource({"1,false", "2,false", "2,true"})
  void shouldFailALeadersReadThatNoFollowerOfItsTermAccepts(long term, boolean success)
      throws Exception {
    lead(3);
    peers.answersReadHeartbeats = false;
    var read = read();

    peers.unanswered.take().complete(appended(term, success), null);
    peers.unanswered.take().complete(appended(term, success), null);

    assertUnavailable("no majority replied", read);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldFailAReadOnAnIsolatedLeader(int voters) throws Exception {
    lead(voters);
    peers.reachable = false;

    assertUnavailable("", read());
  }

  @Test
  void shouldConfirmNoReadAfterResigning() throws Exception {
    lead(3);

    assertTrue(group.voters().orElseThrow().resign(member(2), Set.of()));

    assertUnavailable("", read());
    assertFalse(isGranted(askToRead(3, TERM)));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void shouldConfirmNoReadOnceTheTermCannotBeStored(int voters) throws Exception {
    lead(voters);
    disk.failSync(1);

    assertThrows(StorageFaultException.class, () -> vote.write(new VoteFile.Vote(TERM + 1, "")));

    assertUnavailable("", read());
  }

  @Test
  void shouldGiveTheCommitIndexToAVoterOfItsTermWithoutAskingOthers() throws Exception {
    lead(3);
    peers.reachable = false;

    var reply = assertInstanceOf(ReadIndexResponse.class, askToRead(2, TERM));

    assertTrue(reply.getSuccess());
    assertEquals(group.committed(), reply.getIndex());
  }

  @ParameterizedTest
  @CsvSource({"3,2,2", "3,2,0", "3,4,1", "5,2,1"})
  void shouldRefuseAFollowerThatIsNoMajorityWithTheLeader(int voters, int from, long term)
      throws Exception {
    lead(voters);
    peers.reachable = false;

    assertFalse(isGranted(askToRead(from, term)));
  }

  @Test
  void shouldFailAReadWhileNoLeaderIsKnown() {
    open(3);

    assertUnavailable("no leader is known", read());
  }

  @Test
  void shouldApplyTheLeadersCommitBeforeAFollowerReads() throws Exception {
    followWithUncommittedEntry();

    var first = read();
    peers.unanswered.take().complete(granted(1, TERM), null);
    assertEquals(1, first.get());
    var second = read();
    peers.unanswered.take().complete(granted(1, TERM), null);

    assertEquals(1, second.get());
    assertFalse(awaitedCommit.isDone());
  }

  @Test
  void shouldWaitForTheCommitIfTheReplyComesFromALaterLeader() throws Exception {
    followWithUncommittedEntry();
    var read = read();

    peers.unanswered.take().complete(granted(1, TERM + 1), null);

    assertEquals(1, awaitedCommit.getNow(0L));
    assertFalse(read.isDone());
    peers.ask(append().setPrevLogIndex(1).setPrevLogTerm(TERM).setCommittedIndex(1).build()).get();
    assertEquals(1, read.get());
  }

  @Test
  void shouldFailAFollowersReadIfTheCommittedEntriesDoNotArrive() throws Exception {
    followWithUncommittedEntry();
    var read = read();

    peers.unanswered.take().complete(granted(2, TERM), null);

    assertUnavailable("this node is behind", read);
  }

  @Test
  void shouldFailAFollowersReadWithTheLeadersReason() throws Exception {
    followWithUncommittedEntry();
    var read = read();
    var error =
        ErrorResponse.newBuilder().setErrorCode(RaftError.EPERM.getNumber()).setErrorMsg("deposed");

    peers.unanswered.take().complete(error.build(), null);

    assertUnavailable("deposed", read);
  }

  @Test
  void shouldFailAFollowersReadThatTheLeaderDoesNotGrant() throws Exception {
    followWithUncommittedEntry();
    var read = read();

    peers
        .unanswered
        .take()
        .complete(ReadIndexResponse.newBuilder().setIndex(0).setSuccess(false).build(), null);

    assertUnavailable("no majority replied", read);
  }

  private void lead(int voters) throws Exception {
    open(voters);
    var request = TimeoutNowRequest.newBuilder().setGroupId(name).setTerm(0);
    var _ = peers.ask(request.setServerId(id(2)).setPeerId(id(1)).build());
    hasRole.get();
  }

  private void followWithUncommittedEntry() throws Exception {
    open(3);
    var entry = EntryMeta.newBuilder().setTerm(TERM).setType(EntryType.ENTRY_TYPE_DATA);
    peers
        .ask(append().addEntries(entry.setDataLen(1)).setData(ByteString.copyFromUtf8("x")).build())
        .get();
    hasRole.get();
  }

  /** The election timeout is so long that only the test starts an election. */
  private void open(int voters) {
    var scope = LogFixture.scope(disk);
    vote = VoteFile.open(Path.of("/node/vote"), scope);
    var storage =
        new GroupStorage(
            SegmentedLog.open(LogFixture.FOLDER, LogFixture.options(scope)),
            vote,
            SnapshotFolder.open(Path.of("/node/snapshots"), scope));
    var members = IntStream.rangeClosed(1, voters).mapToObj(ReadConfirmationTest::member).toList();
    var settings = new GroupSettings(name, member(1), members, Duration.ofMinutes(20), 1 << 20);
    group = ConsensusGroups.open(settings, storage, peers, Runnable::run, replica());
  }

  private Replica replica() {
    return (Replica)
        Proxy.newProxyInstance(
            Replica.class.getClassLoader(),
            new Class<?>[] {Replica.class},
            (proxy, method, arguments) -> {
              switch (method.getName()) {
                case "leading", "following" -> hasRole.complete(null);
                case "apply" -> applied = (long) arguments[0];
                case "awaitsCommit" -> awaitedCommit.complete((long) arguments[0]);
                default -> {}
              }
              return null;
            });
  }

  /** Completes with the index that was applied when the read was confirmed. */
  private CompletableFuture<Long> read() {
    return new ReadBarrier(() -> false, group::confirmReads).await().thenApply(done -> applied);
  }

  private Message askToRead(int from, long term) throws Exception {
    var request = ReadIndexRequest.newBuilder().setGroupId(name).setPeerId(id(1));
    return peers
        .ask(request.setServerId(id(from)).setUnknownFields(TermStamp.of(term)).build())
        .get();
  }

  private AppendEntriesRequest.Builder append() {
    return AppendEntriesRequest.newBuilder()
        .setGroupId(name)
        .setServerId(id(2))
        .setPeerId(id(1))
        .setTerm(TERM)
        .setPrevLogIndex(0)
        .setPrevLogTerm(0)
        .setCommittedIndex(0);
  }

  private static Message granted(long index, long term) {
    return ReadIndexResponse.newBuilder()
        .setSuccess(true)
        .setIndex(index)
        .setUnknownFields(TermStamp.of(term))
        .build();
  }

  private static boolean isGranted(Message reply) {
    return reply instanceof ReadIndexResponse read && read.getSuccess();
  }

  private static void assertUnavailable(String reason, CompletableFuture<Long> read) {
    Throwable failure = assertThrows(ExecutionException.class, read::get).getCause();
    assertInstanceOf(UnavailableException.class, failure);
    assertTrue(failure.getMessage().contains(reason), failure.getMessage());
  }

  private static Member member(int number) {
    return new Member(number, 0);
  }

  private static String id(int number) {
    return PeerIds.of(member(number)).toString();
  }
}
