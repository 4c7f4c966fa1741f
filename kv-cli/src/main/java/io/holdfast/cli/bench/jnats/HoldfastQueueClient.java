package io.holdfast.cli.bench.jnats;

import io.holdfast.cli.bench.target.QueueClient;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.Locks;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Queues through the asynchronous lock API with the default lease. */
public final class HoldfastQueueClient implements QueueClient {
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final AtomicLong leasesLost = new AtomicLong();
  private final Kind kind;
  private final String bucketName;
  private final KeyValueStore store;
  private final Locks locks;
  private @Nullable Bucket bucket;

  /** Connects to the server. */
  public HoldfastQueueClient(Kind kind, RemoteOptions.Builder server, String bucketName)
      throws InterruptedException {
    this.kind = kind;
    this.bucketName = bucketName;
    store = RemoteStore.connect(server.meters(meters).build());
    locks = Locks.on(store, options -> options.bucket(bucketName));
    locks.onLease(state -> {
      if (state instanceof HoldState.Lost) {
        leasesLost.incrementAndGet();
      }
    });
  }

  @Override
  public AutoCloseable block(String name, Duration timeout) throws InterruptedException {
    return switch (kind) {
      case MUTEX -> locks.mutex(name).acquire(timeout);
      case READERS -> locks.readWriteLock(name).writeLock().acquire(timeout);
      case SEMAPHORE -> {
        var permits = new ArrayList<Hold>();
        for (int i = 0; i < PERMITS; i++) {
          permits.add(locks.semaphore(name, PERMITS).acquire(timeout));
        }
        yield () -> permits.forEach(Hold::close);
      }
    };
  }

  @Override
  public CompletableFuture<?> enqueue(String name, Duration timeout, Runnable granted) {
    CompletableFuture<? extends Hold> acquired =
        switch (kind) {
          case MUTEX -> locks.mutex(name).acquireAsync(timeout);
          case SEMAPHORE -> locks.semaphore(name, PERMITS).acquireAsync(timeout);
          case READERS -> locks.readWriteLock(name).readLock().acquireAsync(timeout);
        };
    return acquired
        .thenCompose(hold -> {
          granted.run();
          return hold.releaseAsync();
        })
        .thenAccept(outcome -> {
          if (outcome == ReleaseOutcome.LOST) {
            throw new IllegalStateException("lock '" + name + "' was lost while it was held");
          }
        });
  }

  /** Counts tickets with a condition on their prefix; see docs/contributing/lock-protocol.md. */
  @Override
  public boolean hasWaiters(String name, int count) throws InterruptedException {
    String tickets =
        switch (kind) {
          case MUTEX -> "queue." + name + ".";
          case SEMAPHORE -> "semaphore." + name + ".queue.";
          case READERS -> "rw." + name + ".queue.";
        };
    if (bucket == null) {
      bucket = store.bucket(bucketName);
    }
    Transaction probe =
        Transaction.when(new Condition.FewerUnder(tickets, count))
            .then(WriteOptions.DEFAULT.put("probe", Bytes.EMPTY))
            .build();
    try {
      return !(bucket.commit(probe) instanceof Transaction.Result.Committed);
    } catch (OverloadedException | UnavailableException | IndeterminateException busy) {
      return false;
    }
  }

  @Override
  public long leasesLost() {
    return leasesLost.get();
  }

  @Override
  public OptionalLong connectionsDropped() {
    long restored = (long) meters.get("holdfast.remote.reconnects").counter().count();
    boolean down = meters.get("holdfast.remote.connected").gauge().value() == 0;
    return OptionalLong.of(restored + (down ? 1 : 0));
  }

  @Override
  public void close() {
    locks.close();
    store.close();
  }
}
