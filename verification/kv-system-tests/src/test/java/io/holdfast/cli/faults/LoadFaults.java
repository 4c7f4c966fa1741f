package io.holdfast.cli.faults;

import io.holdfast.cli.faults.Fault.Injected;
import io.holdfast.cli.faults.Fault.VoidException;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that ask for more than the cluster can do, until they are healed. */
final class LoadFaults implements Injected {
  private static final String BUCKET = "load";
  private static final int WRITERS_PER_CLIENT = 3;

  /** Ends the load even if the mix fails before it heals. */
  private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);

  private interface Step {
    void run() throws IOException, JetStreamApiException, InterruptedException;
  }

  private final long began = System.nanoTime();
  private final Deque<Injected> cleanUp = new ArrayDeque<>();
  private final AtomicLong successes = new AtomicLong();
  private volatile boolean over;

  private LoadFaults() {}

  /** At each node, a Java client and an unmodified NATS client put large values on slow disks. */
  static Injected bulkWrites(FaultCluster cluster)
      throws IOException, InterruptedException, VoidException {
    var load = new LoadFaults();
    byte[] value = new byte[500_000];
    try {
      for (int node = 1; node <= FaultCluster.NODES; node++) {
        var bucket = load.connect(cluster, node).openOrCreateBucket(BucketConfig.of(BUCKET));
        var plain = JnatsCalls.bucket(load.connectJnats(cluster, node), BUCKET);
        for (int i = 0; i < WRITERS_PER_CLIENT; i++) {
          load.repeat(() -> load.count(bucket.put("document", Bytes.wrap(value))));
          load.repeat(() -> load.count(plain.put("document", value)));
        }
        load.cleanUp.push(DiskFaults.slow(cluster, node));
      }
      return load;
    } catch (IOException | InterruptedException | VoidException | RuntimeException e) {
      load.stop();
      throw e;
    }
  }

  /** Callers with a short timeout flood one mutex, and small writes flood a follower. */
  static Injected flood(FaultCluster cluster, int follower)
      throws IOException, InterruptedException {
    var load = new LoadFaults();
    try {
      KeyValueStore store = load.connect(cluster, follower);
      store.openOrCreateBucket(BucketConfig.of(BUCKET));
      var locks = Locks.on(store);
      load.cleanUp.push(locks::close);
      var mutex = locks.mutex("flooded");
      Connection plain = load.connectJnats(cluster, follower);
      load.repeat(() -> {
        for (int i = 0; i < 20; i++) {
          var _ =
              mutex
                  .acquireAsync(Duration.ofMillis(500))
                  .thenCompose(Hold::releaseAsync)
                  .thenRun(load.successes::incrementAndGet);
        }
        TimeUnit.MILLISECONDS.sleep(10); // callers arrive at a fixed rate
      });
      load.repeat(() -> {
        for (int i = 0; i < 5_000; i++) {
          plain.publish("$KV." + BUCKET + ".small", new byte[100]);
        }
        plain.flushBuffer();
        TimeUnit.MILLISECONDS.sleep(100); // and so do writes
      });
      return load;
    } catch (IOException | InterruptedException | RuntimeException e) {
      load.stop();
      throw e;
    }
  }

  private KeyValueStore connect(FaultCluster cluster, int node) throws InterruptedException {
    KeyValueStore store = RemoteStore.connect(RemoteOptions.to(cluster.url(node)).build());
    cleanUp.push(store::close);
    return store;
  }

  private Connection connectJnats(FaultCluster cluster, int node)
      throws IOException, InterruptedException {
    Connection connection = JnatsCalls.connect(List.of(cluster.url(node)));
    cleanUp.push(connection::close);
    return connection;
  }

  private void count(long revision) {
    successes.addAndGet(Long.signum(revision));
  }

  private void repeat(Step step) {
    var thread =
        new Thread(
            () -> {
              try {
                while (!over && System.nanoTime() - began < MAX_NANOS) {
                  attempt(step);
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "load");
    thread.setDaemon(true);
    thread.start();
    cleanUp.push(thread::join);
  }

  private static void attempt(Step step) throws InterruptedException {
    try {
      step.run();
    } catch (HoldfastException | IOException | JetStreamApiException | IllegalStateException e) {
      TimeUnit.MILLISECONDS.sleep(100); // after a refusal, as an application would
    }
  }

  private void stop() throws IOException, InterruptedException {
    over = true;
    while (!cleanUp.isEmpty()) {
      cleanUp.pop().heal();
    }
  }

  @Override
  public void heal() throws IOException, InterruptedException {
    stop();
    if (successes.get() == 0) {
      throw new IllegalStateException("no call of the load succeeded");
    }
  }
}
