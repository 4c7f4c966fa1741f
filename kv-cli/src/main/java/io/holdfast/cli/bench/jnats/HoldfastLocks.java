package io.holdfast.cli.bench.jnats;

import io.holdfast.cli.bench.target.BenchLock;
import io.holdfast.election.Election;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReleaseOutcome;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Holdfast's locks and elections, on a separate connection opened on first use. Thread-safe. */
final class HoldfastLocks implements JnatsClient.LockSource {
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final String url;
  private final String bucket;
  private @Nullable KeyValueStore store;
  private @Nullable Locks locks;
  private @Nullable ThreadScheduler scheduler;
  private @Nullable Elections elections;

  HoldfastLocks(String url, String bucket) {
    this.url = url;
    this.bucket = bucket;
  }

  @Override
  public synchronized BenchLock lock(String name) throws InterruptedException {
    if (locks == null) {
      locks = Locks.on(store(), options -> options.bucket(bucket));
    }
    return new Held(locks.mutex(name));
  }

  @Override
  public synchronized BenchLock leadership(String name) throws InterruptedException {
    if (elections == null) {
      scheduler = ThreadScheduler.create("bench-elections");
      elections = Elections.on(store(), LocksOptions.on(scheduler).bucket(bucket));
    }
    return new LeadershipLock(elections.election(name));
  }

  private KeyValueStore store() throws InterruptedException {
    if (store == null) {
      store = NatsTarget.store(url);
    }
    return store;
  }

  @Override
  public synchronized void close() {
    if (locks != null) {
      locks.close();
    }
    if (elections != null) {
      elections.close();
    }
    if (scheduler != null) {
      scheduler.close();
    }
    if (store != null) {
      store.close();
    }
  }

  /** Adapts a mutex for one caller thread. */
  private static final class Held implements BenchLock {
    private final Mutex mutex;
    private @Nullable MutexHandle handle;

    Held(Mutex mutex) {
      this.mutex = mutex;
    }

    @Override
    public void acquire() throws InterruptedException {
      handle = mutex.acquire(MAX_WAIT);
    }

    @Override
    public void release() throws InterruptedException {
      ReleaseOutcome outcome = Objects.requireNonNull(handle).release();
      if (outcome == ReleaseOutcome.LOST) {
        throw new IllegalStateException("lock '" + mutex.name() + "' was lost while it was held");
      }
    }
  }

  /** Adapts an election for one caller thread. */
  private static final class LeadershipLock implements BenchLock {
    private final Election election;
    private @Nullable Leadership term;

    LeadershipLock(Election election) {
      this.election = election;
    }

    @Override
    public void acquire() throws InterruptedException, TimeoutException {
      term =
          election
              .campaign(Bytes.EMPTY, MAX_WAIT)
              .orElseThrow(() -> new TimeoutException("not elected within 30 s"));
    }

    @Override
    public void release() throws InterruptedException {
      if (Objects.requireNonNull(term).resign() == ReleaseOutcome.LOST) {
        throw new IllegalStateException("leadership was lost before resigning");
      }
    }
  }
}
