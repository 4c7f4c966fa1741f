package io.holdfast.compatibility;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.ReleaseOutcome;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Loaded once for each build, so it must use only the first release's API. */
public final class LibraryClient implements Client {
  private final KeyValueStore store;
  private final Locks locks;

  public LibraryClient(List<String> urls, Duration leaseTtl) throws InterruptedException {
    store = RemoteStore.connect(options(urls));
    locks = Locks.on(store, options -> options.leaseTtl(leaseTtl));
  }

  static RemoteOptions options(List<String> urls) {
    return RemoteOptions.to(urls.toArray(String[]::new))
        .connectTimeout(TIMEOUT)
        .requestTimeout(RemoteOptions.LONGEST_REQUEST_TIMEOUT)
        .build();
  }

  @Override
  public Optional<Grant> tryAcquire(Access access, Duration timeout) throws InterruptedException {
    try {
      Optional<? extends Hold> acquired =
          switch (access) {
            case MUTEX -> locks.mutex("shared").tryAcquire(timeout);
            case PERMIT -> locks.semaphore("shared", PERMITS).tryAcquire(timeout);
            case READ -> locks.readWriteLock("shared").readLock().tryAcquire(timeout);
            case WRITE -> locks.readWriteLock("shared").writeLock().tryAcquire(timeout);
          };
      return acquired.map(hold -> new Grant(hold.token().toString(), () -> release(hold)));
    } catch (UnavailableException | IndeterminateException | OverloadedException retryable) {
      return Optional.empty();
    }
  }

  private static void release(Hold hold) throws InterruptedException {
    if (hold.release() == ReleaseOutcome.LOST) {
      throw new AssertionError("the hold was lost: " + hold.state());
    }
  }

  @Override
  public void write(String name, Path directory) throws Exception {
    new StoredData(store, locks, name, directory).write();
  }

  @Override
  public List<String> describe(String name, Path directory) throws Exception {
    return new StoredData(store, locks, name, directory).describe();
  }

  @Override
  public List<String> describeBackedUp(String name, Path directory) throws Exception {
    return new StoredData(store, locks, name, directory).describeBackedUp();
  }

  @Override
  public void writeLeases(String name) throws Exception {
    StoredLeases.write(store, name);
  }

  @Override
  public List<String> describeLeases(String name) throws Exception {
    return StoredLeases.describe(store, name);
  }

  @Override
  public void writePartitions(String name) throws Exception {
    StoredPartitions.write(store, locks, name);
  }

  @Override
  public List<String> describePartitions(String name) throws Exception {
    return StoredPartitions.describe(store, locks, name);
  }

  @Override
  public void abandon() {
    store.close();
  }

  @Override
  public void close() {
    locks.close();
    store.close();
  }
}
