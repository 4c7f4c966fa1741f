package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests removing the leader while one of four nodes is down, so that its own vote is needed. */
@Tag("G32")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class LeaderRemovalTest {
  @Test
  void shouldRemoveTheLeaderWhileAnotherNodeIsDown(@TempDir Path folder) throws Exception {
    try (var nodes = new TestCluster(folder, 4)) {
      nodes.begin(options -> options);
      TestCluster.once(() -> nodes.store(1).createBucket(BucketConfig.of("B")));
      int leader = nodes.leader();
      nodes.stop(leader == 4 ? 3 : 4);
      List<Integer> others =
          IntStream.rangeClosed(1, 4)
              .filter(each -> each != leader && each != (leader == 4 ? 3 : 4))
              .boxed()
              .toList();
      Bucket atLeader = nodes.store(leader).bucket("B");
      TestCluster.once(() -> atLeader.put("key", "before"));
      Eventually.until(
          TestCluster.LONG,
          "the others to have the leader in their lists",
          () -> others.stream().allMatch(each -> lists(nodes, each, leader)));
      ClusterControl control = nodes.node("n" + others.get(0)).cluster().orElseThrow();

      CompletableFuture<Void> removed =
          CompletableFuture.runAsync(() -> remove(control, "n" + leader));
      while (!removed.isDone() && others.stream().anyMatch(each -> lists(nodes, each, leader))) {
        Thread.onSpinWait(); // the moment is short
      }
      var late = atLeader.putAsync("key", Bytes.utf8("late"), WriteOptions.DEFAULT);

      Eventually.within(TestCluster.LONG, removed);
      Bucket left = nodes.store(others.get(0)).bucket("B");
      TestCluster.once(() -> left.put("key", "after"));
      assertTrue(late.toCompletableFuture().isDone(), "it was answered, one way or the other");
    }
  }

  /** Refused until the others know which nodes are responding. */
  private static void remove(ClusterControl control, String name) {
    try {
      TestCluster.once(() -> Eventually.within(TestCluster.LONG, control.remove(name)));
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  /** A node stores the member list as soon as it has applied it. */
  private static boolean lists(TestCluster nodes, int at, int number) {
    try {
      return Files.readString(nodes.directory(at).resolve("peers"), StandardCharsets.ISO_8859_1)
          .contains("n%d %d 0".formatted(number, number));
    } catch (IOException beingReplaced) {
      return true;
    }
  }
}
