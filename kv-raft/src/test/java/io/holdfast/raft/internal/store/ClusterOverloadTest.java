package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.raft.internal.write.BatchLimits;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster node that receives more work than it admits. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("G35")
@Tag("extended")
class ClusterOverloadTest {
  private static final int IN_FLIGHT = 32;
  private static final int RESERVED = 8;
  private static final int ASKED = 1000;

  private static final BatchLimits SMALL =
      new BatchLimits(8, 1 << 20, 1, IN_FLIGHT, 64 << 20, RESERVED, 1 << 20);

  @TempDir Path folder = Path.of("");

  /** At the leader, and at both followers, which forward their requests. */
  @Test
  void shouldRejectExcessWritesOnEveryNodeWithoutApplyingThem() throws Exception {
    try (var nodes = new TestCluster(folder, 3).begin(options -> options.batches(SMALL))) {
      once(() -> nodes.store(1).createBucket(BucketConfig.of("B")));
      for (int number = 1; number <= 3; number++) {
        var store = (LocalStore) nodes.store(number);
        once(() -> store.bucket("B").put("before", "v"));
        var answers = new LinkedHashMap<String, CompletableFuture<Outcome>>();
        for (int i = 0; i < ASKED; i++) {
          String key = "k" + number + "-" + i;
          answers.put(key, store.submit(put(key)));
        }
        int refused = 0;
        for (Map.Entry<String, CompletableFuture<Outcome>> each : answers.entrySet()) {
          boolean taken = taken(each.getValue());
          var found = store.bucket("B").get(each.getKey(), Consistency.LOCAL);
          assertEquals(taken, found.isPresent(), each.getKey() + " at node " + number);
          refused += taken ? 0 : 1;
        }
        assertTrue(refused > 0, "nothing was too much for node " + number);
        assertTrue(refused < ASKED, "node " + number + " takes nothing");
        // The node has recovered, so the refused requests can be retried.
        long last = store.bucket("B").put("after", "v");
        assertTrue(last > 0);
      }
    }
  }

  private static Command put(String key) {
    return Command.Write.of("B", WriteOptions.DEFAULT.put(key, Bytes.utf8("v")));
  }

  private static boolean taken(CompletableFuture<Outcome> answer) throws Exception {
    try {
      Outcome outcome = answer.get(LONG.toSeconds(), TimeUnit.SECONDS);
      assertTrue(!(outcome instanceof Outcome.Refused), () -> "refused: " + outcome);
      return true;
    } catch (ExecutionException e) {
      assertInstanceOf(OverloadedException.class, e.getCause());
      return false;
    }
  }
}
