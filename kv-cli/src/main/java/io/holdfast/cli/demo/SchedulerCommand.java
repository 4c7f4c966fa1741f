package io.holdfast.cli.demo;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** One process of the scheduler demo. Its job prints each tick that it runs. Runs until killed. */
@Command(
    name = "demo-scheduler",
    hidden = true,
    description = "Run one process of the scheduler demo.")
public final class SchedulerCommand implements Callable<Integer> {
  static final String JOB = "tick";
  static final Duration PERIOD = Duration.ofSeconds(1);

  @Mixin private ClientOptions client;

  @Option(names = "--name", required = true, description = "Owner label of this process.")
  private String name;

  @Override
  public Integer call() throws InterruptedException {
    try (var scheduler = ThreadScheduler.create(name);
        var store = client.connect(scheduler);
        var jobs =
            Jobs.on(
                store,
                LocksOptions.on(scheduler)
                    .bucket(Jobs.BUCKET)
                    .owner(name)
                    .leaseTtl(WorkerCommand.LEASE_TTL))) {
      jobs.start(Job.every(JOB, PERIOD, run -> System.out.println(new Tick(run).line())));
      new CountDownLatch(1).await();
    }
    return ExitCode.DONE;
  }
}
