package io.holdfast.recipes;

import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.locks.Leases;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A service that fills its heap for longer than its leases last. It then prints its state for each
 * byte of input.
 */
final class FullHeapService {
  private static final Duration TTL = Duration.ofSeconds(3);
  private static final long FULL_NANOS = Duration.ofSeconds(5).toNanos();

  private static Object @Nullable [] ballast;

  private FullHeapService() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    var store = RemoteStore.connect(RemoteOptions.to(args[0]).build());
    var view = ConfigView.on(store.bucket("settings"));
    var limit = view.value("limit", 0);
    view.ready(Duration.ofMinutes(1));
    Leases.on(store, options -> options.leaseTtl(TTL)).group("web").join(Bytes.EMPTY);
    var runs = new AtomicInteger();
    Jobs.on(store, options -> options.leaseTtl(TTL))
        .start(Job.every("tick", Duration.ofSeconds(1), run -> runs.incrementAndGet()));
    var working = new AtomicBoolean();
    var elected = new CountDownLatch(1);
    var candidacy =
        Elections.on(store, options -> options.leaseTtl(TTL))
            .election("boss")
            .runWhileLeader(
                Bytes.EMPTY,
                term -> {
                  working.set(true);
                  elected.countDown();
                  try {
                    Thread.sleep(Long.MAX_VALUE);
                  } finally {
                    working.set(false);
                  }
                });
    elected.await();

    fillHeap();

    runs.set(0);
    while (System.in.read() >= 0) {
      System.out.printf(
          "working %s, %s, limit %d, %s, job ran %s%n",
          working,
          candidacy.state().getClass().getSimpleName(),
          limit.get(),
          view.state(),
          runs.get() > 1);
    }
  }

  private static void fillHeap() throws InterruptedException {
    // Calls both methods once, because a first call needs memory.
    Thread.sleep(1);
    long began = System.nanoTime();
    take(1 << 16);
    for (began = System.nanoTime(); System.nanoTime() - began < FULL_NANOS; Thread.sleep(100)) {
      take(16);
    }
    ballast = null;
  }

  private static void take(int largest) {
    for (int size = largest; size > 0; size /= 16) {
      try {
        while (true) {
          var more = new Object[size];
          more[0] = ballast;
          ballast = more;
        }
      } catch (OutOfMemoryError full) {
        // Continue with smaller pieces.
      }
    }
  }
}
