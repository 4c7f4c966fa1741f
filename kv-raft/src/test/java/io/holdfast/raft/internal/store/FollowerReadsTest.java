package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads that a follower answers by itself, from a revision that the caller has seen. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G3")
@Tag("extended")
class FollowerReadsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @TempDir Path folder = Path.of("");

  /** A session that moves between nodes carries the last revision that it has seen. */
  @Test
  void shouldHonourTheMinimumRevisionOfAReadOnEveryNode() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options)) {
      nodes.createBucket("B");
      // Opened once, because opening a bucket passes the read barrier, after which no node lags.
      var buckets = new ArrayList<Bucket>();
      for (int number = 1; number <= 3; number++) {
        int node = number;
        buckets.add(once(() -> nodes.store(node).bucket("B")));
      }
      for (int i = 0; i < 200; i++) {
        int round = i;
        long token = once(() -> buckets.get(round % 3).put("k", "v" + round));
        for (Bucket bucket : buckets) {
          Entry read = bucket.get("k", Consistency.atLeast(token)).orElseThrow();
          assertTrue(
              read.revision() >= token, "revision " + read.revision() + " shown for " + token);
          assertEquals("v" + round, read.value().utf8());
        }
      }
    }
  }

  @Test
  void shouldRejectAReadOfARevisionThatDoesNotArriveInTime() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options.requestTimeout(TIMEOUT))) {
      nodes.createBucket("B");
      Bucket cutOff = nodes.store(3).bucket("B");
      long seen = once(() -> cutOff.put("k", "v"));
      nodes.stop(1);
      nodes.stop(2);

      assertEquals("v", cutOff.get("k", Consistency.atLeast(seen)).orElseThrow().value().utf8());
      var refused =
          assertThrows(
              UnavailableException.class, () -> cutOff.get("k", Consistency.atLeast(seen + 1)));

      String why = String.valueOf(refused.getMessage());
      assertTrue(why.contains("did not reach revision " + (seen + 1)), why);
    }
  }

  /** An entry that only the leader has can still be lost, so not even the leader may show it. */
  @Test
  void shouldHideUncommittedWrites() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options.requestTimeout(TIMEOUT))) {
      nodes.createBucket("B");
      int leader = nodes.leader();
      Bucket atLeader = nodes.store(leader).bucket("B");
      long seen = once(() -> atLeader.put("k", "kept"));
      nodes.stop(1 + leader % 3);
      nodes.stop(1 + (leader + 1) % 3);

      assertThrows(HoldfastException.class, () -> atLeader.put("k", "on one node only"));

      Optional<Entry> read = atLeader.get("k", Consistency.LOCAL);
      assertEquals("kept", read.orElseThrow().value().utf8());
      assertEquals(
          "kept", atLeader.get("k", Consistency.atLeast(seen)).orElseThrow().value().utf8());
    }
  }
}
