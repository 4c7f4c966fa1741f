package io.holdfast.raft.engine.internal.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.NodeId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import io.holdfast.raft.internal.read.ReadBarrier;
import io.holdfast.raft.storage.StorageScope;
import io.holdfast.raft.storage.VoteFile;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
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
      var unused = barrier.await();
    }

    rounds.take().run(Status.OK());
    assertEquals(List.of(false), lockedUnderMonitor);
  }

  private Node leader() {
    return (Node)
        Proxy.newProxyInstance(
            Node.class.getClassLoader(),
            new Class<?>[] {Node.class},
            (node, method, arguments) ->
                switch (method.getName()) {
                  case "getNodeState" -> State.STATE_LEADER;
                  case "getGroupId" -> "read-index-guard-test";
                  case "getNodeId" -> new NodeId("read-index-guard-test", SELF);
                  case "listPeers" -> {
                    lockedUnderMonitor.add(Thread.holdsLock(monitor));
                    yield List.of(SELF);
                  }
                  case "readIndex" -> rounds.add((ReadIndexClosure) arguments[2]);
                  default -> throw new AssertionError(method);
                });
  }
}
