package io.holdfast.cli.bench.jnats;

import io.holdfast.cli.bench.target.BenchLock;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueOperation;
import io.nats.client.api.KeyValueWatchOption;
import io.nats.client.api.KeyValueWatcher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The lock that NATS users typically write themselves: create a key to acquire, watch for its
 * deletion while waiting, and delete it to release. It has no lease or fencing token.
 */
final class HandWrittenLocks implements JnatsClient.LockSource {
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  /**
   * On a cluster, a stale read can fail the create of a free lock, and then no deletion follows.
   */
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final byte[] HOLDER = "holder".getBytes(StandardCharsets.US_ASCII);

  private final Connection connection;
  private final String bucket;

  HandWrittenLocks(Connection connection, String bucket) {
    this.connection = connection;
    this.bucket = bucket;
  }

  @Override
  public BenchLock lock(String name) throws IOException {
    return new CreatedKey(connection.keyValue(bucket), "lock." + name);
  }

  /** Does nothing; closing the connection stops the watches. */
  @Override
  public void close() {}

  /** Used by one caller thread, except that the watch releases the semaphore. */
  private static final class CreatedKey implements BenchLock, KeyValueWatcher {
    private final KeyValue bucket;
    private final String key;
    private final Semaphore deletions = new Semaphore(0);
    private boolean watching;

    CreatedKey(KeyValue bucket, String key) {
      this.bucket = bucket;
      this.key = key;
    }

    @Override
    public void acquire()
        throws IOException, JetStreamApiException, InterruptedException, TimeoutException {
      if (!tryAcquire(MAX_WAIT)) {
        throw new TimeoutException("lock '" + key + "' was not acquired within 30 s");
      }
    }

    @Override
    public boolean tryAcquire(Duration timeout)
        throws IOException, JetStreamApiException, InterruptedException {
      long deadline = System.nanoTime() + timeout.toNanos();
      deletions.drainPermits();
      while (!created()) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        if (!watching) {
          // Retry once after starting the watch, which would miss an earlier deletion.
          bucket.watch(key, this, KeyValueWatchOption.UPDATES_ONLY);
          watching = true;
          continue;
        }
        if (deletions.tryAcquire(Math.min(left, RETRY_NANOS), TimeUnit.NANOSECONDS)) {
          deletions.drainPermits();
        }
      }
      return true;
    }

    private boolean created() throws IOException, JetStreamApiException {
      try {
        bucket.create(key, HOLDER);
        return true;
      } catch (JetStreamApiException e) {
        return JnatsClient.notRefused(e);
      }
    }

    @Override
    public void release() throws IOException, JetStreamApiException {
      bucket.delete(key);
    }

    @Override
    public void watch(KeyValueEntry entry) {
      if (entry.getOperation() != KeyValueOperation.PUT) {
        deletions.release();
      }
    }

    @Override
    public void endOfData() {}
  }
}
