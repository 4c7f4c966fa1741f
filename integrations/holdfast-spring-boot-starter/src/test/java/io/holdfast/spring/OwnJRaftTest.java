package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcClient;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import io.holdfast.locks.Locks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node in an application that uses JRaft itself. The tests of kv-raft run without Bolt. */
@Tag("extended")
@Timeout(60)
class OwnJRaftTest {
  @Test
  void shouldLetAnApplicationUseBoltWithAnEmbeddedCluster(@TempDir Path data) throws Exception {
    try (var context =
            Applications.start(
                Applications.Empty.class,
                "holdfast.embedded.data-dir=" + data,
                "holdfast.embedded.node=a",
                "holdfast.embedded.cluster.a=127.0.0.1:" + freePort(),
                "holdfast.embedded.new-cluster=true");
        var hold = context.getBean(Locks.class).mutex("a").acquire(Duration.ofSeconds(30))) {
      var endpoint = new Endpoint("127.0.0.1", freePort());
      var server = RaftRpcServerFactory.createAndStartRaftRpcServer(endpoint);
      var client = new CliClientServiceImpl();
      var options = new CliOptions();
      options.setRpcConnectTimeoutMs(20_000);
      try {
        assertTrue(client.init(options));
        assertInstanceOf(BoltRpcClient.class, client.getRpcClient());
        assertTrue(client.connect(endpoint));
        assertTrue(hold.held());
      } finally {
        client.shutdown();
        server.shutdown();
      }
    }
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}
