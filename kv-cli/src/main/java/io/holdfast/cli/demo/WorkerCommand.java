package io.holdfast.cli.demo;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A worker process of the lock demo. It repeatedly increments a shared counter under the mutex and
 * prints {@link WorkerReport} lines.
 */
@Command(name = "demo-worker", hidden = true, description = "Run one worker of the lock demo.")
public final class WorkerCommand implements Callable<Integer> {
  static final String LOCK = "demo";
  static final Duration LEASE_TTL = Duration.ofSeconds(3);

  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  @Mixin private ClientOptions client;

  @Option(names = "--file", required = true, description = "File that holds the shared counter.")
  private Path file;

  @Option(names = "--rounds", required = true, description = "Rounds to complete.")
  private int rounds;

  @Option(names = "--name", required = true, description = "Owner label of this process.")
  private String name;

  @Option(names = "--hang-in-round", description = "Hang in this round while holding the mutex.")
  private int hangInRound = -1;

  @Override
  public Integer call() throws Exception {
    var counter = new FencedCounter(file);
    try (var scheduler = ThreadScheduler.create(name);
        var store = client.connect(scheduler);
        var locks = Locks.on(store, LocksOptions.on(scheduler).owner(name).leaseTtl(LEASE_TTL))) {
      Mutex mutex = locks.mutex(LOCK);
      for (int done = 0; done < rounds; ) {
        if (round(mutex, counter, done == hangInRound)) {
          done++;
        }
      }
    }
    return ExitCode.DONE;
  }

  /** Increments the counter under the mutex. Returns false if the write was skipped or rejected. */
  private static boolean round(Mutex mutex, FencedCounter counter, boolean hang)
      throws IOException, InterruptedException {
    PrintStream out = System.out;
    try (MutexHandle held = mutex.acquire(MAX_WAIT)) {
      out.println(WorkerReport.granted(held.token()));
      long read = counter.read();
      if (hang) {
        out.println(WorkerReport.hanging());
        new CountDownLatch(1).await();
      }
      if (!held.held()) {
        out.println(WorkerReport.lost());
        return false;
      }
      boolean accepted = counter.write(read + 1, held.token());
      out.println(
          accepted ? WorkerReport.counted(held.token()) : WorkerReport.fenced(held.token()));
      return accepted;
    } catch (LockTimeoutException e) {
      out.println(WorkerReport.lost());
      return false;
    }
  }
}
