package io.holdfast.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.internal.engine.log.MemberList;
import io.holdfast.raft.internal.cluster.Roster;
import io.holdfast.raft.internal.node.NodeIdentity;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.storage.DataDirectory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens what releases up to 0.7.0 wrote under a locale with other digits. */
@Timeout(120)
@Tag("extended")
class LocalDigitsTest {
  private static final Locale PERSIAN = Locale.forLanguageTag("fa-IR");

  @TempDir Path data;

  @Test
  void shouldOpenAndRenameSegmentsWithLocalDigits() throws Exception {
    try (var node = HoldfastNode.builder().data(data).start()) {
      node.store().createBucket(BucketConfig.of("b")).put("k", "v");
    }
    // The shell can write such a name whatever this JVM's encoding is.
    String rename =
        "for f in log/*.segment snapshot*/snapshot-*; do [ ! -e $f ] || mv $f $(echo $f | sed s/0/$(printf '\\333\\260')/g); done";
    assertEquals(
        0, new ProcessBuilder("sh", "-c", rename).directory(data.toFile()).start().waitFor());
    Path first = data.resolve("log/0000000000000001.segment");
    assertFalse(Files.exists(first));

    try (var node = HoldfastNode.builder().data(data).start()) {
      assertEquals("v", node.store().bucket("b").get("k").orElseThrow().value().utf8());
    }
    assertTrue(Files.exists(first));
  }

  @Test
  void shouldKeepAClusterIdThatWasDerivedFromLocalDigits() {
    var nodes =
        Map.of(
            "a",
            InetSocketAddress.createUnresolved("127.0.0.1", 7001),
            "b",
            InetSocketAddress.createUnresolved("127.0.0.1", 7002),
            "c",
            InetSocketAddress.createUnresolved("127.0.0.1", 7003));
    String text =
        String.format(
            PERSIAN,
            "holdfast cluster %d=127.0.0.1:%d %d=127.0.0.1:%d %d=127.0.0.1:%d",
            1,
            7001,
            2,
            7002,
            3,
            7003);
    String id = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    try (var directory = DataDirectory.open(data, NodeIdentity.firstOf(id))) {
      var identity = NodeIdentity.of(ClusterOptions.of("a", nodes), directory, Assertions::fail);
      assertEquals(3, identity.founders().size());
    }
  }

  @Test
  void shouldReadAMemberListWithLocalDigits() {
    var stored = new MemberList(1, String.format(PERSIAN, "1 2\na %d %d host %d ff", 1, 0, 7001));
    assertEquals("1 2\na 1 0 host 7001 ff", Roster.of(stored).text());
  }
}
