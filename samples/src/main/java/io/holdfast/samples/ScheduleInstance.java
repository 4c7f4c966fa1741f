package io.holdfast.samples;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.CountDownLatch;

/** One process of {@link ScheduleSample}. It runs the jobs while it is the leader. */
public final class ScheduleInstance {
  private ScheduleInstance() {}

  /** Runs until killed. The arguments are the server URL and the instance name. */
  public static void main(String[] args) throws InterruptedException {
    String name = args[1];
    try (var threads = ThreadScheduler.create(name);
        var store = SampleServer.connect(args[0]);
        var jobs =
            Jobs.on(
                store,
                // A short lease makes failover quick in this sample.
                LocksOptions.on(threads)
                    .bucket(ScheduleSample.JOBS)
                    .owner(name)
                    .leaseTtl(Duration.ofSeconds(2)))) {
      var readings = store.bucket(ScheduleSample.READINGS);
      var berlin = ZoneId.of("Europe/Berlin");
      jobs.start(
          // create() would fail if a tick ever ran twice.
          Job.every(
              "read-meters",
              Duration.ofSeconds(1),
              run -> readings.create("at-" + run.scheduled().getEpochSecond(), Bytes.utf8(name))),
          Job.cron("report", "30 3 * * MON-FRI", berlin, run -> System.out.println("all is well"))
              .rerunning()
              .startingDeadline(Duration.ofHours(2)));
      new CountDownLatch(1).await();
    }
  }
}
