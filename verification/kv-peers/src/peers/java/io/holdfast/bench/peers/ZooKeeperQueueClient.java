package io.holdfast.bench.peers;

import io.holdfast.cli.bench.target.QueueClient;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.zookeeper.data.Stat;

/** Queues through Curator's recipes. They block, so each waiter needs a thread. */
final class ZooKeeperQueueClient implements QueueClient {
  private static final long STACK_BYTES = 256 << 10;

  private final AtomicLong sessionsLost = new AtomicLong();
  private final AtomicLong disconnects = new AtomicLong();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> {
        var thread = new Thread(null, task, "bench-waiter", STACK_BYTES);
        thread.setDaemon(true);
        return thread;
      });
  private final Kind kind;
  private final CuratorFramework client;

  ZooKeeperQueueClient(Kind kind, String address) throws Exception {
    this.kind = kind;
    client = ZooKeeperClient.connect(address);
    client
        .getConnectionStateListenable()
        .addListener((ignored, state) -> {
          switch (state) {
            case SUSPENDED -> disconnects.incrementAndGet();
            case LOST -> sessionsLost.incrementAndGet();
            default -> {}
          }
        });
  }

  @Override
  public AutoCloseable block(String name, Duration timeout) throws Exception {
    return acquire(path(name), true, timeout);
  }

  @Override
  public CompletableFuture<?> enqueue(String name, Duration timeout, Runnable granted) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            AutoCloseable hold = acquire(path(name), false, timeout);
            granted.run();
            hold.close();
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        },
        threads);
  }

  private AutoCloseable acquire(String path, boolean exclusive, Duration timeout) throws Exception {
    if (kind == Kind.SEMAPHORE) {
      var semaphore = new InterProcessSemaphoreV2(client, path, PERMITS);
      var permits =
          semaphore.acquire(exclusive ? PERMITS : 1, timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (permits != null) {
        return () -> semaphore.returnAll(permits);
      }
    } else {
      InterProcessLock lock = lock(path, exclusive);
      if (lock.acquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return lock::release;
      }
    }
    throw new TimeoutException(
        "acquiring " + path + " timed out; raise --queue-timeout or lower --waiters");
  }

  private InterProcessLock lock(String path, boolean exclusive) {
    if (kind == Kind.MUTEX) {
      return new InterProcessMutex(client, path);
    }
    var lock = new InterProcessReadWriteLock(client, path);
    return exclusive ? lock.writeLock() : lock.readLock();
  }

  @Override
  public boolean hasWaiters(String name, int count) throws Exception {
    // A semaphore's waiters queue at an inner mutex, which its holders have left.
    boolean semaphore = kind == Kind.SEMAPHORE;
    Stat queue = client.checkExists().forPath(path(name) + (semaphore ? "/locks" : ""));
    return queue != null && queue.getNumChildren() >= count + (semaphore ? 0 : 1);
  }

  private static String path(String name) {
    return "/locks/" + name;
  }

  @Override
  public long leasesLost() {
    return sessionsLost.get();
  }

  @Override
  public OptionalLong connectionsDropped() {
    return OptionalLong.of(disconnects.get());
  }

  @Override
  public void close() {
    client.close();
    threads.shutdownNow();
  }
}
