package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.testkit.Eventually;
import io.nats.client.Nats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("G13")
@Tag("extended")
@Timeout(60)
class ReplacedDirectoryTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  @TempDir Path folder;

  @Test
  void shouldStopWithoutChangingADirectoryThatTookThePlaceOfItsOwn() throws Exception {
    Path data = folder.resolve("data");
    Path volume = folder.resolve("volume");
    try (var earlier = start(volume)) {
      earlier.store().createBucket(BucketConfig.of("orders")).put("last", "kept");
    }
    Files.writeString(volume.resolve("holder"), "another process");
    Map<Path, Integer> before = contents(volume);

    try (var node = start(data)) {
      Bucket bucket = node.store().createBucket(BucketConfig.of("B"));
      var client = Nats.connect(node.url().orElseThrow());
      try {
        Files.move(data, folder.resolve("hidden"));
        Files.move(volume, data);
        client.jetStream().subscribe("$KV.B.>");
        assertThrows(
            HoldfastException.class,
            () -> {
              for (int i = 0; i < 200; i++) {
                bucket.put("k", "x".repeat(500_000));
              }
            });
        assertStopped("mounted over");
      } finally {
        client.close();
      }
    }
    assertEquals(before, contents(data));
  }

  @Test
  void shouldStopIfItsLogSegmentIsDeleted() throws Exception {
    try (var node = start(folder);
        var segments = Files.newDirectoryStream(folder.resolve("log"), "*.segment")) {
      for (Path segment : segments) {
        Files.delete(segment);
      }
      assertStopped("was deleted");
      assertThrows(HoldfastException.class, () -> node.store().createBucket(BucketConfig.of("B")));
    }
  }

  @Test
  void shouldKeepRunningIfALinkStillLeadsToItsDirectory() throws Exception {
    Path real = Files.createDirectory(folder.resolve("real"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), real);
    try (var node = start(link)) {
      Files.move(
          Files.createSymbolicLink(folder.resolve("next"), real),
          link,
          StandardCopyOption.ATOMIC_MOVE);
      Bucket bucket = node.store().createBucket(BucketConfig.of("B"));
      for (int i = 0; i < 80; i++) {
        bucket.put("k", "x".repeat(500_000));
      }
      assertFalse(fatal.isDone());
    }
  }

  private HoldfastNode start(Path data) {
    return HoldfastNode.builder().data(data).listen(0).onFatal(fatal::complete).start();
  }

  private void assertStopped(String reason) {
    String message = Eventually.within(LONG, fatal).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static Map<Path, Integer> contents(Path root) throws IOException {
    var hashes = new TreeMap<Path, Integer>();
    try (var files = Files.walk(root)) {
      for (Path file : files.toList()) {
        hashes.put(
            root.relativize(file),
            Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}
