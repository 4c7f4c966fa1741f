package io.holdfast.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.Holdfast;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.Waiting;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.simulation.support.NatsServerProcess;
import io.holdfast.testkit.internal.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Lists a bucket whose keys are larger than the client's heap. */
@Timeout(120)
@Tag("soak")
class ListingMemoryIT {
  private static final int KEYS = 50_000;
  private static final String PREFIX = "k".repeat(500);

  @TempDir Path directory;

  /** Prints the digest of the bucket at a URL. */
  public static void main(String[] args) throws Exception {
    try (var store = RemoteStore.connect(RemoteOptions.to(args[0]).build())) {
      System.out.println(Waiting.on(store.bucket("b").digestAsync(">")).hash());
    }
  }

  @Test
  void shouldExitIfTheLiveKeysDoNotFitButNeedNoMemoryForDeletedOnes() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start()) {
      String[] list = {"kv", "ls", "b", "--timeout", "1m", "--url", node.url().orElseThrow()};
      Bucket bucket = node.store().createBucket(BucketConfig.of("b"));
      for (int i = 0; i < KEYS; i++) {
        bucket.put(PREFIX + i, "");
      }
      String error = run(ExitCode.LOCAL_FAULT, Holdfast.class, list);
      assertTrue(error.contains("holdfast: cannot list the keys: out of memory"), error);

      // Too many for one reply, so that the client receives the markers.
      int live = 3_000;
      for (int i = live; i < KEYS; i++) {
        bucket.delete(PREFIX + i);
      }
      String keys = run(ExitCode.DONE, Holdfast.class, list);
      assertEquals(live, keys.lines().filter(line -> line.startsWith(PREFIX)).count());
    }
  }

  @Test
  void shouldNeedNoMemoryForDeletedKeysInADigestOnNats() throws Exception {
    try (var server = NatsServerProcess.startOrSkip(directory);
        var store = RemoteStore.connect(RemoteOptions.to(server.url()).build())) {
      Bucket bucket = store.createBucket(BucketConfig.of("b"));
      bucket.put("live", "");
      long hash = ListingDigest.of(bucket.entries()).hash();
      for (int i = 0; i < KEYS; i++) {
        bucket.delete(PREFIX + i);
      }

      String output = run(0, ListingMemoryIT.class, server.url());

      assertTrue(output.contains(Long.toString(hash)), output);
    }
  }

  private String run(int expected, Class<?> main, String... arguments) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        ChildJvm.with("-Xmx24m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1")
            .process(main, arguments)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertEquals(expected, process.waitFor(), Files.readString(output));
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
