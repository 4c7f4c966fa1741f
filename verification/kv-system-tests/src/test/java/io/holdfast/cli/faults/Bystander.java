package io.holdfast.cli.faults;

import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A healthy application with default options. It holds a mutex, leads an election, watches a key
 * and can write, each on a connection of its own, so that no activity helps another to fail over.
 */
final class Bystander implements AutoCloseable {
  private static final String BUCKET = "bystanders";

  private final String urls;
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final String name = UUID.randomUUID().toString();
  private final AtomicLong watched = new AtomicLong();
  private final Hold hold;
  private final Leadership term;
  private final Bucket writes;

  private Bystander(String urls) throws InterruptedException {
    this.urls = urls;
    try {
      writes = connect().openOrCreateBucket(BucketConfig.of(BUCKET));
      var _ =
          connect()
              .bucket(BUCKET)
              .watch(WatchOptions.all(), entry -> watched.set(entry.revision()));
      var locks = Locks.on(connect());
      closers.push(locks::close);
      var elections = Elections.on(connect());
      closers.push(elections::close);
      hold = locks.mutex(name).acquire(Duration.ofSeconds(10));
      term = elections.election(name).campaign(Bytes.EMPTY);
    } catch (InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  static Bystander start(String urls) throws IOException, InterruptedException {
    return Insist.on(
        "starting a bystander",
        () -> {
          try {
            return new Bystander(urls);
          } catch (HoldfastException notYet) {
            throw new IOException(notYet.getMessage(), notYet);
          }
        });
  }

  private KeyValueStore connect() throws InterruptedException {
    KeyValueStore store = RemoteStore.connect(RemoteOptions.to(urls).build());
    closers.push(store::close);
    return store;
  }

  boolean hasItsLeases() {
    return hold.held() && term.isLeader();
  }

  /** Returns the time left on the lease that ends first. */
  Duration safeFor() {
    Duration lock = hold.safeFor();
    Duration leadership = term.safeFor();
    return lock.compareTo(leadership) < 0 ? lock : leadership;
  }

  /** Writes the watched key and returns its revision. */
  CompletableFuture<Long> write() {
    return writes.putAsync("key", Bytes.utf8(name)).toCompletableFuture();
  }

  boolean hasSeen(long revision) {
    return watched.get() >= revision;
  }

  @Override
  public String toString() {
    return "the client of " + urls;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
    closers.clear();
  }
}
