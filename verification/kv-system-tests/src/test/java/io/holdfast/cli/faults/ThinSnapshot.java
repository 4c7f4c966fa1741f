package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.File;
import java.io.IOException;
import java.util.Comparator;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Makes a follower download a snapshot at 1 to 3 Mbit/s. It must finish while the link is thin. */
final class ThinSnapshot {
  private static final String BUCKET = "ballast";
  private static final Bytes VALUE = Bytes.wrap(new byte[500_000]);
  private static final int KEYS = 3;
  private static final int MAX_WRITES = 1_000;
  private static final long MEGABIT = 125_000;

  private ThinSnapshot() {}

  static Injected play(FaultCluster cluster, int leader, int follower, Random random)
      throws IOException, InterruptedException, VoidException {
    Injected down = ProcessFaults.kill(cluster, follower);
    File before = newestSnapshot(cluster, follower);
    long rate = MEGABIT * (1 + random.nextInt(3));
    try {
      compactLog(cluster, leader);
      throttle(cluster.net(), follower, rate, random.nextBoolean());
    } finally {
      down.heal();
    }
    long bytes = newestSnapshot(cluster, leader).length();
    long start = System.nanoTime();
    long limit = TimeUnit.SECONDS.toNanos(60 + 2 * bytes / rate);
    String what = "a snapshot of %d bytes at %d Mbit/s".formatted(bytes, rate / MEGABIT);
    while (newestSnapshot(cluster, follower).equals(before)) {
      if (System.nanoTime() - start > limit) {
        throw new IOException("n" + follower + " did not download " + what);
      }
      TimeUnit.MILLISECONDS.sleep(100); // between two checks; bounded above
    }
    System.out.println("  " + what + ": " + (System.nanoTime() - start) / 1_000_000 + " ms");
    return () -> cluster.net().heal(false);
  }

  /** After two snapshots, the log no longer reaches back to the follower. */
  private static void compactLog(FaultCluster cluster, int leader)
      throws InterruptedException, VoidException {
    try (var store = RemoteStore.connect(RemoteOptions.to(cluster.url(leader)).build())) {
      Bucket bucket = store.openOrCreateBucket(BucketConfig.of(BUCKET));
      for (int snapshot = 0; snapshot < 2; snapshot++) {
        File last = newestSnapshot(cluster, leader);
        for (int i = 0; newestSnapshot(cluster, leader).equals(last); i++) {
          if (i == MAX_WRITES) {
            throw new VoidException("the leader took no snapshot");
          }
          bucket.put("key" + i % KEYS, VALUE);
        }
      }
    } catch (HoldfastException e) {
      throw new VoidException("could not fill the log: " + e.getMessage());
    }
  }

  private static void throttle(FaultNet net, int node, long rate, boolean bothWays) {
    for (int other = 1; other <= FaultCluster.NODES; other++) {
      if (other != node) {
        net.link(other, node).throttleRequests(rate);
        net.link(node, other).throttleReplies(rate);
        if (bothWays) {
          net.link(other, node).throttleReplies(rate);
          net.link(node, other).throttleRequests(rate);
        }
      }
    }
  }

  /** Returns the folder itself if it has no complete snapshot. */
  private static File newestSnapshot(FaultCluster cluster, int node) {
    File folder = cluster.data(node).resolve("snapshots").toFile();
    return Stream.ofNullable(folder.listFiles())
        .flatMap(files -> Stream.of(files))
        .filter(file -> !file.getName().startsWith("draft"))
        .max(Comparator.comparing(File::getName))
        .orElse(folder);
  }
}
