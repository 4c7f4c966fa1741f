package io.holdfast.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.cli.cluster.init.GeneratedCluster;
import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.node.HoldfastNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("G42")
@Timeout(60)
@Tag("extended")
class ConfigReloaderTest {
  @TempDir Path directory;

  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private GeneratedCluster cluster;
  private HoldfastNode node;
  private ConfigReloader reloader;

  @BeforeEach
  void start() throws Exception {
    cluster = GeneratedCluster.write(directory, 1, Duration.ofDays(800));
    var source =
        new ConfigSource(directory.resolve("n1/holdfast.conf"), new TlsFlags(), new ClusterFlags());
    ServerConfig config = source.read();
    node = cluster.standalone().meters(meters).start();
    reloader = new ConfigReloader(node, source, config, FileVersions.of(source.files(config)));
  }

  @AfterEach
  void stop() {
    reloader.close();
    node.close();
  }

  @Test
  void shouldReloadACertificateOnlyAfterItsFileStopsChanging() {
    cluster.run(0, "cluster renew --dir DIR");

    reloader.poll();
    assertEquals(24, remainingDays());
    reloader.poll();
    assertEquals(824, remainingDays());
  }

  @Test
  void shouldNotDropAllUsersBecauseAFileIsEmpty() throws Exception {
    cluster.write("n1/users.conf", "");

    poll(2);
    assertThrows(UnauthorisedException.class, () -> cluster.connect(node, "anyone", "anything"));
    reloader.run();
    cluster.connect(node, "anyone", "anything").close();
  }

  @Test
  void shouldRetryUntilAMissingIncludeAppears() throws Exception {
    cluster.write("n1/users.conf", "include more.conf");
    poll(2);
    cluster.connect(node, "orders", cluster.password("orders")).close();

    cluster.write("n1/more.conf", "authorization { user: first, password: secret }");
    poll(ConfigReloader.POLLS_BETWEEN_RETRIES);
    cluster.connect(node, "first", "secret").close();

    cluster.write("n1/more.conf", "authorization { user: second, password: secret }");
    poll(2);
    cluster.connect(node, "second", "secret").close();
  }

  private void poll(int times) {
    for (int i = 0; i < times; i++) {
      reloader.poll();
    }
  }

  private long remainingDays() {
    double seconds =
        meters.get("holdfast.certificate.remaining").tag("kind", "node").gauge().value();
    return Duration.ofSeconds((long) seconds).toDays();
  }
}
