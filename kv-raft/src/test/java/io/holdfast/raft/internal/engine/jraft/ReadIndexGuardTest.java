package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.holdfast.kv.UnavailableException;
import io.holdfast.raft.internal.read.ReadBarrier;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.raft.internal.storage.VoteFile;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A leader reports a round under the round's monitor, which other threads take while they hold the
 * node's lock. Taking that lock under the monitor deadlocks as soon as a writer waits for it.
 */
@Tag("G33")
@Timeout(60)
class ReadIndexGuardTest {
  private static final PeerId SELF = new PeerId("node-1", 1);

  @TempDir Path folder = Path.of("");

  private final Object monitor = new Object();
  private final BlockingQueue<ReadIndexClosure> rounds = new LinkedBlockingQueue<>();

  /** For each time that the node's lock was taken, whether the thread held the monitor. */
  private final List<Boolean> lockedUnderMonitor = new CopyOnWriteArrayList<>();

  private volatile State state = State.STATE_LEADER;
  private volatile List<PeerId> voters = List.of(SELF);
  private VoteFile vote;
  private ReadIndexGuard guard;

  @BeforeEach
  void open() {
    vote = VoteFile.open(folder, StorageScope.standalone());
    guard = new ReadIndexGuard(leader(), vote);
  }

  @AfterEach
  void close() {
    vote.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldCompleteReadersOutsideTheMonitor(boolean confirmed) throws Exception {
    var barrier = new ReadBarrier(() -> false, guard::confirm);
    CompletableFuture<Boolean> underMonitor =
        barrier.await().handle((done, failure) -> Thread.holdsLock(monitor));
    ReadIndexClosure round = rounds.take();

    synchronized (monitor) {
      round.run(confirmed ? Status.OK() : new Status(RaftError.EPERM, "no quorum"));
    }

    assertFalse(underMonitor.get());
  }

  @Test
  void shouldNotAcquireTheRaftNodeLockWhileHoldingTheMonitor() throws Exception {
    var barrier = new ReadBarrier(() -> false, guard::confirm);

    synchronized (monitor) {
      var _ = barrier.await();
    }

    rounds.take().run(Status.OK());
    assertEquals(List.of(false), lockedUnderMonitor);
  }

  @ParameterizedTest
  @EnumSource(names = {"STATE_LEADER", "STATE_FOLLOWER"})
  void shouldConfirmAReadWithinOneTerm(State role) throws Exception {
    state = role;
    vote.write(new VoteFile.Vote(3, ""));
    var read = read();

    rounds.take().run(Status.OK());

    read.get();
  }

  @Tag("G1")
  @ParameterizedTest
  @EnumSource(names = {"STATE_LEADER", "STATE_FOLLOWER"})
  void shouldFailAReadIfTheTermChangesDuringItsRound(State role) throws Exception {
    state = role;
    var read = read();
    ReadIndexClosure round = rounds.take();

    vote.write(new VoteFile.Vote(1, ""));
    round.run(Status.OK());

    assertUnavailable(read);
  }

  @Tag("G1")
  @Test
  void shouldFailAReadAtALeaderThatIsNoLongerAVoter() throws Exception {
    voters = List.of(new PeerId("node-2", 1));
    var read = read();

    rounds.take().run(Status.OK());

    assertUnavailable(read);
  }

  @Tag("G1")
  @ParameterizedTest
  @EnumSource(names = {"STATE_LEADER", "STATE_FOLLOWER"})
  void shouldFailAReadThatNoMajorityConfirms(State role) throws Exception {
    state = role;
    var read = read();

    rounds.take().run(new Status(RaftError.EPERM, "no quorum"));

    assertUnavailable(read);
  }

  @Test
  void shouldFailAReadAtANodeThatIsStopping() {
    state = State.STATE_SHUTTING;

    assertUnavailable(read());
  }

  private CompletableFuture<Void> read() {
    return new ReadBarrier(() -> false, guard::confirm).await();
  }

  private static void assertUnavailable(CompletableFuture<Void> read) {
    var failure = assertThrows(ExecutionException.class, read::get);
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }

  private Node leader() {
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (node, method, arguments) ->
                switch (method.getName()) {
                  case "getNodeState" -> state;
                  case "getGroupId" -> "read-index-guard-test";
                  case "getNodeId" -> new NodeId("read-index-guard-test", SELF);
                  case "listPeers" -> {
                    lockedUnderMonitor.add(Thread.holdsLock(monitor));
                    yield voters;
                  }
                  case "readIndex" -> {
                    if (state == State.STATE_SHUTTING) {
                      throw new IllegalStateException("Node is shutting down");
                    }
                    yield rounds.add((ReadIndexClosure) arguments[2]);
                  }
                  default -> throw new AssertionError(method);
                });
  }
}
