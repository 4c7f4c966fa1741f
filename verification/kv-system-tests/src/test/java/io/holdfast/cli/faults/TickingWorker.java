package io.holdfast.cli.faults;

import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A process of a fleet that has two jobs, due each second, until it is killed. */
final class TickingWorker {
  /** Runs at most once, and logs when it starts. */
  static final String ONCE = "once";

  /** Runs at least once, and logs when it ends, which a fault may prevent. */
  static final String AGAIN = "again";

  static final Duration PERIOD = Duration.ofSeconds(1);
  static final Duration LEASE_TTL = Duration.ofSeconds(2);

  /** As many runs as the store keeps. */
  static final int KEPT = 100;

  private static final long WORK_MILLIS = 200;

  private TickingWorker() {}

  /** A job's log line, with its run and the second for which it was due. */
  record Said(String job, long number, Instant scheduled) {
    /** Reads a line of a process's log; empty for what others have written there. */
    static Optional<Said> parse(String line) {
      String[] parts = line.split(" ", -1);
      return parts.length == 3 && List.of(ONCE, AGAIN).contains(parts[0])
          ? Optional.of(new Said(parts[0], Long.parseLong(parts[1]), Instant.parse(parts[2])))
          : Optional.empty();
    }
  }

  private static void say(String job, Run run) {
    System.out.println(job + " " + run.number() + " " + run.scheduled());
  }

  /** Arguments: its name, the URLs of the store. */
  public static void main(String... arguments) throws Exception {
    String name = arguments[0];
    List<String> urls = List.of(arguments).subList(1, arguments.length);
    try (var scheduler = ThreadScheduler.create(name);
        var store = CountingWorkers.connect(urls);
        var jobs =
            Jobs.on(
                store,
                LocksOptions.on(scheduler).bucket(Jobs.BUCKET).owner(name).leaseTtl(LEASE_TTL))) {
      jobs.start(
          Job.every(ONCE, PERIOD, run -> say(ONCE, run)).keeping(KEPT),
          Job.every(
                  AGAIN,
                  PERIOD,
                  run -> {
                    TimeUnit.MILLISECONDS.sleep(WORK_MILLIS); // the work
                    say(AGAIN, run);
                  })
              .rerunning()
              .keeping(KEPT));
      new CountDownLatch(1).await();
    }
  }
}
