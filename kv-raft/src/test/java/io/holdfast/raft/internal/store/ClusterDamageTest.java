package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.once;
import static io.holdfast.raft.internal.store.TestCluster.putOrFind;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damaged files on one node of three, and on two. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G14")
@Tag("extended")
class ClusterDamageTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int KEYS = 40;

  @TempDir Path folder = Path.of("");

  /**
   * No node may restart with less than was acknowledged. The damaged nodes report the damage and
   * stay down. The third serves local reads, but nothing that needs a majority.
   */
  @Test
  void shouldServeNoStaleDataWhenAMajorityIsDamaged() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options.requestTimeout(TIMEOUT))) {
      nodes.createBucket("B");
      for (int i = 0; i < KEYS; i++) {
        putOrFind(nodes.store(1).bucket("B"), "k" + i, "value of " + i);
      }
      Bucket whole = nodes.store(3).bucket("B");
      once(() -> whole.get("k0"));
      nodes.stop(1);
      nodes.stop(2);
      for (int number = 1; number <= 2; number++) {
        int damaged = number;
        Path segment = flipInTheMiddle(nodes.directory(damaged), "value of 20");

        var refused =
            assertThrows(DamagedException.class, () -> nodes.open(damaged, options -> options));

        String why = String.valueOf(refused.getMessage());
        assertTrue(why.contains(segment.getFileName().toString()), why);
      }
      assertThrows(UnavailableException.class, () -> whole.get("k0"));
      assertThrows(UnavailableException.class, () -> whole.keys());
      for (int i = 0; i < KEYS; i++) {
        var left = whole.get("k" + i, Consistency.LOCAL).orElseThrow();
        assertEquals("value of " + i, left.value().utf8());
      }
    }
  }

  private static Path flipInTheMiddle(Path directory, String text) throws IOException {
    try (var files = Files.walk(directory)) {
      for (Path file :
          files.filter(Files::isRegularFile).sorted(Comparator.naturalOrder()).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int at = new String(bytes, ISO_8859_1).indexOf(text);
        if (at >= 0) {
          bytes[at] ^= 1;
          Files.write(file, bytes);
          return file;
        }
      }
    }
    throw new AssertionError("nothing in " + directory + " has " + text);
  }
}
