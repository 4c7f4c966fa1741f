package io.holdfast.samples;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Election;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Group;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the README's examples together, on one connection. */
public final class ReadmeSample {
  private ReadmeSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws InterruptedException {
    try (var server = SampleServer.from(args)) {
      var storage = new MutexSample.FencedStorage();
      run(server.url(), storage, pool -> System.out.println("written: " + storage.accepted()));
    }
  }

  /** Passes the pool to {@code work} while it follows the setting. */
  static void run(String url, MutexSample.FencedStorage storage, Consumer<ThreadPoolExecutor> work)
      throws InterruptedException {
    try (var store = RemoteStore.connect(RemoteOptions.to(url).build());
        var locks = Locks.on(store);
        var elections = Elections.on(store);
        var leases = Leases.on(store);
        var config = ConfigView.on(store.openOrCreateBucket(BucketConfig.of("app-settings")))) {
      Mutex mutex = locks.mutex("invoice-42");
      try (MutexHandle held = mutex.acquire(Duration.ofSeconds(10))) {
        held.onLost(reason -> System.err.println("stop now: " + reason.describe()));
        storage.write(held.token(), "paid");
      }

      Bucket orders = store.openOrCreateBucket(BucketConfig.of("sample-orders"));
      orders.delete("42"); // So that the sample can run repeatedly.
      long revision = orders.create("42", Bytes.utf8("new")); // fails if the key exists
      orders.update("42", Bytes.utf8("paid"), revision); // fails if the key has changed since

      Election election = elections.election("scheduler");
      try (Leadership term = election.campaign(Bytes.utf8("host-1:8080"))) {
        System.out.println("leading in epoch " + term.epoch());
      }

      Group web = leases.group("web");
      web.join(Bytes.utf8("host-1:8080"));
      System.out.println(web.members().size() + " instances are alive");

      var pool = new ThreadPoolExecutor(1, 64, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(100));
      config.ready(Duration.ofSeconds(10));
      config.value("limits.parallel", 8).subscribe(pool::setCorePoolSize);
      work.accept(pool);
      pool.shutdown();
    }
  }
}
