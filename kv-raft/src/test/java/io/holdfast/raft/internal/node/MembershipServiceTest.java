package io.holdfast.raft.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.disk.NodeStorage;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.PeersFile;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which member lists a node stores. That needs neither a log nor a network. */
class MembershipServiceTest {
  private static final int OWN_PORT = 6001;
  private static final int OTHER_PORT = 6002;

  @TempDir Path folder;
  private final VirtualScheduler time = new VirtualScheduler(1);
  private DataDirectory directory;
  private NodeIdentity identity;
  private MembershipService service;

  @AfterEach
  void close() {
    directory.close();
  }

  @Test
  void shouldNotReplaceItsStoredAddressWithThatOfATwin() {
    startListedAt(OWN_PORT);

    assertEquals(0, storedAfter(1, OTHER_PORT));
    assertEquals(2, storedAfter(2, OWN_PORT));
  }

  @Test
  void shouldStoreItsFormerAddressOnlyUntilItsMoveIsListed() {
    startListedAt(OTHER_PORT);

    assertEquals(1, storedAfter(1, OTHER_PORT));
    assertEquals(2, storedAfter(2, OTHER_PORT));
    assertEquals(3, storedAfter(3, OWN_PORT));
    assertEquals(3, storedAfter(4, OTHER_PORT));
  }

  private void startListedAt(int port) {
    var address = InetSocketAddress.createUnresolved("127.0.0.1", port);
    var options = ClusterOptions.of("n1", new TreeMap<>(Map.of("n1", address))).begin();
    directory =
        DataDirectory.open(folder, NodeIdentity.expected(options, folder, Optional.empty()));
    identity = NodeIdentity.of(options, directory, fault -> {});
    var storage = new NodeStorage(directory, null, null, null);
    var own = new PeerPort(at(OWN_PORT), null);
    var context =
        new LogContext(
            null, identity, storage, null, null, null, null, null, null, own, null, time, null,
            null);
    service = new MembershipService(context, identity, null);
  }

  /** Applies a list that has this node at {@code port}, and returns the version on disk. */
  private long storedAfter(long version, int port) {
    service.onMembers(new MemberList(version, new Roster(version, 2, List.of(at(port))).text()));
    time.advance(Duration.ofSeconds(1));
    return identity.peers().read().map(PeersFile.Peers::version).orElse(0L);
  }

  private ClusterNode at(int port) {
    return new ClusterNode("n1", identity.self(), "127.0.0.1", port, 0);
  }
}
