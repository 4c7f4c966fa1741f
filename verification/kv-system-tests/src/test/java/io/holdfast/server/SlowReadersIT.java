package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.support.ServerProcess;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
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

  private static Socket request(ServerProcess server, int number) throws IOException {
    var reader = new Socket(InetAddress.getLoopbackAddress(), server.port());
    String login = "CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB inbox" + number + " 1\r\n";
    reader
        .getOutputStream()
        .write(
            (login
                    + "PUB $JS.API.DIRECT.GET.KV_data.$KV.data.large inbox%d 0\r\n\r\n"
                        .formatted(number)
                        .repeat(50))
                .getBytes(StandardCharsets.US_ASCII));
    return reader;
  }

  @Test
  void shouldServeSlowReadersWhileALargeHeapIsUnused(@TempDir Path folder) throws Exception {
    var limited = List.of("env", "_JAVA_OPTIONS=-XX:MaxRAM=1g -Xms800m -Xmx800m");
    try (var server = ServerProcess.startUnder(limited, folder.resolve("data"), 0);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
      store.createBucket(BucketConfig.of("data")).put("large", Bytes.wrap(new byte[600_000]));
      var readers = new ArrayList<Socket>();
      for (int i = 0; i < 6; i++) {
        readers.add(request(server, i));
        readers.get(i).getInputStream().skipNBytes(600_000);
      }
      for (Socket reader : readers) {
        try (reader) {
          assertEquals(49 * 600_000, reader.getInputStream().readNBytes(49 * 600_000).length);
        }
      }
    }
  }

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
        readers.add(request(server, i));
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
