package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * A client for each node that writes values of several packets through the proxies, and checks that
 * it never reads an older one.
 */
final class LargeValues implements Injected {
  private static final Bytes VALUE = Bytes.utf8("large ".repeat(500));

  /** Ends the load even if the mix fails before it heals. */
  private static final int MAX_ROUNDS = 1_000;

  private final List<KeyValueStore> stores = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private volatile boolean over;

  private LargeValues() {}

  static Injected start(FaultCluster cluster) throws InterruptedException {
    var load = new LargeValues();
    try {
      for (int node = 1; node <= FaultCluster.NODES; node++) {
        load.add("nats://" + cluster.net().advertised(node), "n" + node);
      }
      return load;
    } catch (InterruptedException | RuntimeException e) {
      load.heal();
      throw e;
    }
  }

  private void add(String url, String key) throws InterruptedException {
    KeyValueStore store = RemoteStore.connect(RemoteOptions.to(url).build());
    stores.add(store);
    Bucket bucket = store.openOrCreateBucket(BucketConfig.of("packets"));
    var thread = new Thread(() -> run(bucket, key), "large-values");
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void run(Bucket bucket, String key) {
    try {
      for (int round = 0; round < MAX_ROUNDS && !over; round++) {
        writeAndRead(bucket, key);
        TimeUnit.MILLISECONDS.sleep(100); // the rate of the load
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeAndRead(Bucket bucket, String key) throws InterruptedException {
    try {
      long written = bucket.put(key, VALUE);
      long read =
          bucket
              .get(key)
              .filter(entry -> entry.value().equals(VALUE))
              .map(Entry::revision)
              .orElse(0L);
      if (read < written) {
        violations.add("read revision %d of %s after writing %d".formatted(read, key, written));
      }
    } catch (HoldfastException expected) {
      // Calls may fail while the link is poor.
    }
  }

  @Override
  public void heal() throws InterruptedException {
    over = true;
    for (Thread thread : threads) {
      thread.join();
    }
    stores.forEach(KeyValueStore::close);
    if (!violations.isEmpty()) {
      throw new IllegalStateException(violations.toString());
    }
  }
}
