package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Proposal;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.storage.LogFixture;
import io.holdfast.raft.internal.storage.SimulatedDisk;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.log.SegmentedLog;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Overlapping batches keep their order only if each is appended in the term that it names. */
@Tag("G51")
@Timeout(60)
class ProposalTermTest {
  private static final long TERM = 1;

  private final CountDownLatch leading = new CountDownLatch(1);

  @Test
  void shouldAppendAProposalOnlyInItsOwnTerm() throws Exception {
    try (var group = openCandidate()) {
      leading.await();

      assertEquals("notLed", firstCallback(group, TERM - 1));
      assertEquals("notLed", firstCallback(group, TERM + 1));
      String accepted = firstCallback(group, TERM);
      assertTrue(Set.of("stored", "committed").contains(accepted), accepted);
    }
  }

  private static String firstCallback(ConsensusGroup group, long term) throws Exception {
    var first = new CompletableFuture<String>();
    group.propose(term, new byte[1], reportingCalls(Proposal.class, first::complete));
    return first.get();
  }

  private ConsensusGroup openCandidate() {
    var scope = LogFixture.scope(new SimulatedDisk());
    var storage =
        new GroupStorage(
            SegmentedLog.open(LogFixture.FOLDER, LogFixture.options(scope)),
            VoteFile.open(Path.of("/node/vote"), scope),
            SnapshotFolder.open(Path.of("/node/snapshots"), scope));
    String name = "g" + UUID.randomUUID();
    var members = List.of(new Member(1, 0), new Member(2, 0), new Member(3, 0));
    var settings =
        new GroupSettings(name, members.get(0), members, Duration.ofMinutes(20), 1 << 20);
    var peers = new ScriptedPeers();
    var replica =
        reportingCalls(
            Replica.class,
            method -> {
              if (method.equals("leading")) {
                leading.countDown();
              }
            });
    var group = ConsensusGroups.open(settings, storage, peers, Runnable::run, replica);
    var _ =
        peers.ask(
            TimeoutNowRequest.newBuilder()
                .setGroupId(name)
                .setTerm(0)
                .setServerId(PeerIds.of(members.get(1)).toString())
                .setPeerId(PeerIds.of(members.get(0)).toString())
                .build());
    return group;
  }

  private static <T> T reportingCalls(Class<T> type, Consumer<String> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              methods.accept(method.getName());
              return null;
            }));
  }
}
