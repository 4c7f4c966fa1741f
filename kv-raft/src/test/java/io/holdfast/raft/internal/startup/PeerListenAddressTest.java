package io.holdfast.raft.internal.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.options.ClusterOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerListenAddressTest {
  private static final PeerTls TLS = new PeerTls(Path.of("ca"), Path.of("pem"), Path.of("key"));
  private static final Map<String, String> DEBIAN = Map.of("kv1", "127.0.1.1", "kv2", "192.0.2.2");

  @Test
  void shouldListenOnAllAddressesIfOnlyThisNodesNameResolvesToLoopback() {
    assertTrue(listen(cluster("kv1").tls(TLS), DEBIAN).isAnyLocalAddress());
    assertTrue(listen(cluster("kv1").tls(TLS), Map.of("kv1", "127.0.1.1")).isAnyLocalAddress());
  }

  @Test
  void shouldRefuseToListenOnAllAddressesWithoutTls() {
    var refusal =
        assertThrows(InvalidArgumentException.class, () -> listen(cluster("kv1"), DEBIAN));
    assertTrue(String.valueOf(refusal.getMessage()).contains("resolves to 127.0.1.1"));
  }

  @Test
  void shouldListenOnTheResolvedAddressIfItIsRoutableOrDeliberatelyLoopback() {
    for (var hosts :
        Map.of(
                "kv1", Map.of("kv1", "127.0.0.1", "kv2", "127.0.0.2"),
                "kv3", Map.of("kv3", "192.0.2.3", "kv2", "192.0.2.2"),
                "localhost", Map.of("localhost", "127.0.0.1", "kv2", "192.0.2.2"),
                "127.0.0.1", Map.of("127.0.0.1", "127.0.0.1", "kv2", "192.0.2.2"))
            .entrySet()) {
      assertEquals(
          hosts.getValue().get(hosts.getKey()),
          listen(cluster(hosts.getKey()).tls(TLS), hosts.getValue()).getHostAddress());
    }
  }

  private static ClusterOptions cluster(String own) {
    return ClusterOptions.of(
        "n1",
        Map.of(
            "n1", InetSocketAddress.createUnresolved(own, 6222),
            "n2", InetSocketAddress.createUnresolved("kv2", 6222)));
  }

  private static InetAddress listen(ClusterOptions cluster, Map<String, String> hosts) {
    return PeerListenAddress.of(
            cluster,
            host ->
                hosts.containsKey(host)
                    ? new InetSocketAddress(hosts.get(host), 0).getAddress()
                    : null)
        .getAddress();
  }
}
