package io.holdfast.raft.internal.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.util.Utils;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.raft.internal.options.ClusterOptions;
import io.holdfast.raft.internal.options.DurableStoreOptions;
import io.holdfast.raft.internal.storage.FailingFiles;
import io.holdfast.raft.internal.storage.FailingFiles.Lack;
import io.holdfast.simulation.support.LogText;
import io.holdfast.testkit.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The third node of a cluster runs out of a resource. */
@Tag("G15")
@Tag("extended")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class FollowerShortageTest {
  private static final int SNAPSHOT_ENTRIES = 10;

  private final FailingFiles files = new FailingFiles();
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private TestCluster cluster;
  private Bucket bucket;
  private long revision;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    cluster = new TestCluster(folder, 3);
    cluster.begin(1, this::options);
    cluster.begin(2, this::options);
    openThird();
    cluster.createBucket("data");
    bucket = TestCluster.once(() -> cluster.store(1).bucket("data"));
    changeLeader();
    write(1);
    awaitThird();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shouldWaitForSpaceToStoreANewTerm() throws Exception {
    blockVote();
    Eventually.until(
        TestCluster.LONG, "isolation", cluster.node("n3").store()::isIsolatedByFullDisk);
    files.heal();
    awaitThird();
    Eventually.until(
        TestCluster.LONG, "contact", () -> !cluster.node("n3").store().isIsolatedByFullDisk());
  }

  @Test
  void shouldCloseWhileItWaitsToStoreANewTerm() throws Exception {
    blockVote();
    cluster.stop(3);
    files.heal();
    openThird();
    awaitThird();
  }

  /** A former leader in the same JVM can wait for space on the thread of a reply. */
  @Test
  void shouldReplicateWhileTheSharedReplyThreadsAreBlocked() throws Exception {
    var space = new CompletableFuture<Void>();
    try {
      Utils.getDefaultAppendEntriesExecutor().forEach(thread -> thread.execute(space::join));
      write(1);
      awaitThird();
    } finally {
      space.complete(null);
    }
  }

  @Test
  void shouldLogOnceWhyItMakesNoProgress() throws Exception {

    cluster.stop(3);
    write(3 * SNAPSHOT_ENTRIES);

    try (var log = new LogText()) {
      files.fail(Lack.INODES, 1, Integer.MAX_VALUE);
      openThird();
      Eventually.until(TestCluster.LONG, "the warning", () -> log.lines("s: its disk is full") > 0);
      files.heal();
      awaitThird();
      assertEquals(1, log.lines("has applied nothing"));
    }
  }

  /** Covers a start, a download, appends, snapshots, compactions and a vote. */
  @Tag("soak")
  @ParameterizedTest
  @CsvSource({"SPACE,1", "SPACE,12", "DESCRIPTORS,1", "DESCRIPTORS,20"})
  void shouldCatchUpWhicheverFileOperationFails(Lack lack, int times) throws Exception {
    int nth = 0;
    do {
      cluster.stop(3);
      write(3 * SNAPSHOT_ENTRIES);
      files.fail(lack, ++nth, times);
      try {
        openThird();
      } catch (HoldfastException refused) {
        assertTrue(refused.getMessage().contains(lack.resource), files + ": " + refused);
        files.heal();
        fatal.clear();
        openThird();
      }
      awaitThird();
      write(2 * SNAPSHOT_ENTRIES);
      changeLeader();
      write(1);
      awaitThird();
      files.heal();
    } while (files.failures() > 0);
    System.out.println(lack + ": " + (nth - 1) + " operations");
  }

  private void blockVote() throws Exception {
    files.fail(Lack.INODES, 1, Integer.MAX_VALUE);
    changeLeader();
    write(1);
    Eventually.until(
        TestCluster.LONG,
        "the node to name the cause",
        () -> cluster.node("n3").store().writeRefusal().toString().contains("no space"));
    assertEquals(List.of(), fatal);
    for (String asked : List.of("n1", "n2", "n3")) {
      var third =
          cluster
              .node(asked)
              .cluster()
              .orElseThrow()
              .status()
              .toCompletableFuture()
              .get()
              .nodes()
              .get(2);
      assertTrue(third.answers() && !third.ready(), third::toString);
    }
  }

  private DurableStoreOptions.Builder options(DurableStoreOptions.Builder options) {
    return options.snapshotEvery(Long.MAX_VALUE, SNAPSHOT_ENTRIES).onFatal(fatal::add);
  }

  private void openThird() {
    cluster.open(
        "n3",
        files.view(cluster.directory(3)),
        ClusterOptions.of("n3", cluster.addresses()).begin(),
        this::options);
  }

  private void changeLeader() throws Exception {
    int next = cluster.leader() == 1 ? 2 : 1;
    ClusterControl control = cluster.node("n1").cluster().orElseThrow();
    Eventually.until(
        TestCluster.LONG,
        "a new leader",
        () -> {
          control.transfer("n" + next).exceptionally(busy -> null).toCompletableFuture().get();
          return cluster.leader() == next;
        });
  }

  private void write(int entries) throws Exception {
    for (int i = 0; i < entries; i++) {
      revision = TestCluster.putOrFind(bucket, "key", "value");
    }
  }

  private void awaitThird() throws Exception {
    try {
      var read = TestCluster.once(() -> cluster.store(3).bucket("data").get("key"));
      assertTrue(read.orElseThrow().revision() >= revision);
    } finally {
      assertEquals(List.of(), fatal, files::toString);
    }
  }
}
