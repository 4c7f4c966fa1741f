package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static io.holdfast.raft.internal.store.TestCluster.putOrFind;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a watch that resumes on another node. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G21")
@Tag("extended")
class ClusterWatchTest {
  @TempDir Path folder = Path.of("");

  /**
   * Each node stops in turn, which includes the leader. Every revision has its own key, so the
   * received revisions must count from 1 without a gap.
   */
  @Test
  void shouldResumeOnAnotherNodeWithoutGapsOrDuplicates() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options)) {
      once(() -> nodes.store(1).createBucket(BucketConfig.builder("B").history(64).build()));
      var heard = new ArrayList<Long>();
      for (int at = 1; at <= 4; at++) {
        int here = 1 + (at - 1) % 3;
        int next = 1 + here % 3;
        var entries = new LinkedBlockingQueue<Entry>();
        var options = WatchOptions.all().from(Start.from(heard.size() + 1));
        Bucket bucket = once(() -> nodes.store(here).bucket("B"));
        try (var watch = bucket.watch(options, entries::add)) {
          long last = write(nodes, next);
          take(entries, last, heard);
          Eventually.until(LONG, "a watch at " + last, () -> watch.revision() == last);
        }
        nodes.stop(here);
        // No watch receives these when they are written.
        write(nodes, next);
        nodes.open(here, more -> more);
      }
      assertTrue(heard.size() > 120, () -> "only " + heard.size());
    }
  }

  private static long write(TestCluster nodes, int node) throws Exception {
    Bucket bucket = once(() -> nodes.store(node).bucket("B"));
    long revision = 0;
    for (int i = 0; i < 20; i++) {
      revision = putOrFind(bucket, "k" + UUID.randomUUID(), "v");
    }
    assertTrue(revision > 0, "the last write of 20 is lost");
    return revision;
  }

  private static void take(LinkedBlockingQueue<Entry> from, long last, List<Long> heard)
      throws InterruptedException {
    while (heard.isEmpty() || heard.get(heard.size() - 1) < last) {
      Entry entry = from.poll(LONG.toSeconds(), TimeUnit.SECONDS);
      assertNotNull(entry, () -> "nothing after revision " + heard.size());
      assertEquals(heard.size() + 1, entry.revision(), "a gap, a repetition, or another order");
      heard.add(entry.revision());
    }
  }

  @Test
  void shouldStartAWatchAtAFutureRevisionAndSkipEarlierEntries() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options)) {
      once(() -> nodes.store(1).createBucket(BucketConfig.builder("B").history(64).build()));
      for (int i = 1; i <= 5; i++) {
        putOrFind(nodes.store(1).bucket("B"), "k" + i, "v");
      }
      var heard = new LinkedBlockingQueue<Entry>();
      try (var watch =
          nodes.store(2).bucket("B").watch(WatchOptions.all().from(Start.from(8)), heard::add)) {
        for (int i = 6; i <= 9; i++) {
          putOrFind(nodes.store(3).bucket("B"), "k" + i, "v");
        }
        Eventually.until(LONG, "a watch at the last revision", () -> watch.revision() == 9);
        assertEquals(List.of(8L, 9L), heard.stream().map(Entry::revision).toList());
      }
    }
  }
}
