package io.holdfast.compatibility;

import io.holdfast.kv.Bytes;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A process that logs each run of its job in a bucket. It uses only the API of 0.12.0. */
public final class BillingWorker {
  static final String JOB = "bill";
  static final String BUCKET = "billing";

  /** The key that names the tick at which the job fails. The first run of all sets it. */
  static final String FAILING = "failing";

  private BillingWorker() {}

  /** Takes the server's URL and the owner label. */
  public static void main(String[] arguments) throws InterruptedException {
    var store = RemoteStore.connect(LibraryClient.options(List.of(arguments[0])));
    var bucket = store.bucket(BUCKET);
    var job =
        Job.every(
            JOB,
            Duration.ofSeconds(1),
            run -> {
              String tick = run.scheduled().toString();
              bucket.put("run." + System.nanoTime(), Bytes.utf8(arguments[1] + " " + tick));
              if (run.number() == 1) {
                bucket.put(FAILING, Bytes.utf8(tick));
              }
              if (bucket.get(FAILING).orElseThrow().value().utf8().equals(tick)) {
                throw new IllegalStateException("the gateway is down");
              }
            });
    var jobs = Jobs.on(store, options -> options.owner(arguments[1]));
    jobs.start(job.rerunning().keeping(100));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> drain(jobs)));
    new CountDownLatch(1).await();
  }

  private static void drain(Jobs jobs) {
    jobs.drainAsync(Duration.ofMinutes(1)).join();
  }
}
