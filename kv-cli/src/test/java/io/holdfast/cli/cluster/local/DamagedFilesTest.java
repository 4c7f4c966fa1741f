package io.holdfast.cli.cluster.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.InvalidArgumentException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a local cluster, as a power failure can leave them. */
class DamagedFilesTest {
  private static final List<NodePorts> NODES = List.of(new NodePorts("n1", 4222, 6222, 8222));

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"", "\0\0\0\0", "ÿÿÿÿ", "4711", "part of another file"})
  void shouldTreatANodeWithADamagedPidFileAsStopped(String content) throws Exception {
    Path file = directory.resolve("n1.pid");
    Files.writeString(file, content, StandardCharsets.ISO_8859_1);

    assertEquals(Optional.empty(), new PidFile(file).running(NodePorts.free(1).get(0)));
  }

  @Test
  void shouldRefuseADamagedPidFileWhileTheNodesPortIsInUse() throws Exception {
    var file = new PidFile(Files.writeString(directory.resolve("n1.pid"), ""));
    try (var node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var ports = new NodePorts("n1", node.getLocalPort(), 6222, 8222);

      assertThrows(LocalFaultException.class, () -> file.running(ports));
    }
  }

  @Test
  void shouldCreateAClusterBesideTheDraftOfAnEarlierAttempt() throws Exception {
    Files.writeString(directory.resolve("cluster.json.new"), "\0".repeat(4096));

    LocalCluster.openOrCreate(directory, () -> NODES).close();

    assertEquals(new ClusterFile(NODES, false), ClusterFile.read(directory));
  }

  @Test
  void shouldRefuseADamagedListOfNodes() throws Exception {
    Files.writeString(directory.resolve(ClusterFile.NAME), "");

    assertThrows(
        InvalidArgumentException.class, () -> LocalCluster.openOrCreate(directory, () -> NODES));
  }
}
