package io.holdfast.recipes;

import io.holdfast.election.PartitionSet;
import io.holdfast.election.Partitions;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/** A worker with default settings that prints its events, and closes when its input ends. */
final class PartitionProcess {
  /** The task, which also names the set. */
  enum Work {
    /** Prints each call, which takes 100 ms. */
    POLL,
    /** Sends a message in 250 ms, and then stores that it was sent. */
    RELAY,
    /** A repeated task with nothing to do. */
    IDLE,
    /** A task that waits for its interrupt. */
    BLOCK
  }

  private static final Set<FencingToken> terms = ConcurrentHashMap.newKeySet();

  private PartitionProcess() {}

  /** Starts with the URL, the work and the number of partitions. */
  public static void main(String[] args) throws Exception {
    var names = IntStream.range(0, Integer.parseInt(args[2])).mapToObj(i -> "t" + i).toList();
    try (var store = RemoteStore.connect(RemoteOptions.to(args[0]).build());
        var partitions = Partitions.on(store)) {
      start(Work.valueOf(args[1]), partitions.of(args[1], names), store);
      System.out.println("ready -");
      System.in.readAllBytes();
    }
  }

  private static void start(Work work, PartitionSet set, KeyValueStore store)
      throws InterruptedException {
    switch (work) {
      case POLL ->
          set.repeat((tenant, hold) -> {
            called(tenant, hold);
            System.out.println("polled " + tenant);
            Thread.sleep(100);
            return true;
          });
      case RELAY -> {
        var outbox = store.openOrCreateBucket(BucketConfig.of("outbox"));
        set.repeat((tenant, hold) -> {
          called(tenant, hold);
          long next = outbox.get(tenant).map(at -> Long.parseLong(at.value().utf8())).orElse(0L);
          System.out.println("sent " + tenant + "/" + next);
          Thread.sleep(250);
          outbox.put(tenant, Long.toString(next + 1));
          return true;
        });
      }
      case IDLE ->
          set.repeat((tenant, hold) -> {
            called(tenant, hold);
            return false;
          });
      case BLOCK ->
          set.run((tenant, hold) -> {
            called(tenant, hold);
            new CountDownLatch(1).await();
          });
    }
  }

  private static void called(String tenant, Hold hold) {
    if (terms.add(hold.token())) {
      System.out.println("took " + tenant);
      hold.onLost(reason -> System.out.println("lost " + tenant));
    }
  }
}
