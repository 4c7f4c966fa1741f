package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.testkit.Eventually;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("G35")
@Tag("extended")
@Timeout(120)
class SlowReadersIT {
  private static final String GET =
      "PUB $JS.API.DIRECT.GET.KV_data.$KV.data.large inbox%d 0\r\n\r\n";

  @Test
  void shouldDisconnectSlowReadersBeforeTheDirectMemoryRunsOut(@TempDir Path folder)
      throws Exception {
    var limited = List.of("env", "JDK_JAVA_OPTIONS=-XX:MaxDirectMemorySize=128m");
    var readers = new ArrayList<Socket>();
    try (var server = ServerProcess.startUnder(limited, folder.resolve("data"), 0);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
      Bucket bucket = store.createBucket(BucketConfig.of("data"));
      bucket.put("large", Bytes.wrap(new byte[600_000]));
      for (int i = 0; i < 20; i++) {
        var reader = new Socket(InetAddress.getLoopbackAddress(), server.port());
        readers.add(reader);
        String requests =
            "CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB inbox"
                + i
                + " 1\r\n"
                + GET.formatted(i).repeat(50);
        reader.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      }
      Path log = folder.resolve("data.err");
      Eventually.until(
          Duration.ofSeconds(60),
          "ten readers to be disconnected",
          () ->
              bucket.put("small", "value") > 0
                  && Files.readAllLines(log).stream()
                          .filter(line -> line.contains("Closed connection"))
                          .count()
                      >= 10);
      String logged = Files.readString(log);
      assertTrue(logged.contains("the backlogs of all clients exceed"), logged);
      assertFalse(logged.contains("OutOf"), logged);
    } finally {
      for (Socket reader : readers) {
        reader.close();
      }
    }
  }
}
