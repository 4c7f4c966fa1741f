package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import io.holdfast.testkit.OwnAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class WarmUpIT {
  @TempDir Path directory;

  @Test
  void shouldWarmUpAClusterNodeWithoutTouchingItsStore() throws Exception {
    var own = OwnAddress.choose();
    String peer = "n1=" + own.host() + ":" + own.free(1).get(0).getPort();
    Path log = directory.resolve("data.err");

    try (var server =
        ServerProcess.startUnder(
            List.of("env", "HOLDFAST_LOG=debug"),
            directory.resolve("data"),
            0,
            "--new-cluster",
            "--node=n1",
            "--cluster=" + peer)) {
      Eventually.until(
          Duration.ofMinutes(1),
          "the end of the warm-up",
          () -> Files.readString(log).contains("the warm-up"));

      String text = Files.readString(log);
      assertTrue(text.contains("Completed the warm-up"), text);
      assertEquals(1, text.lines().filter(line -> line.contains("Serving NATS")).count(), text);
      try (var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
        assertEquals(List.of(), store.buckets());
      }
    }
  }
}
