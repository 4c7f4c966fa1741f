package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.BenchLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Runs callers that repeatedly acquire and release one lock or leadership, and checks mutual
 * exclusion. Latency is the time to acquire.
 */
final class ContendedLockLoad implements Load {
  private final CallerPool threads;
  private final List<BenchLock> locks;
  private final AutoCloseable clients;

  ContendedLockLoad(List<BenchLock> locks, AutoCloseable clients) {
    this.threads = new CallerPool(locks.size());
    this.locks = List.copyOf(locks);
    this.clients = clients;
  }

  @Override
  public RoundResult round(Duration length) throws InterruptedException {
    var holders = new HolderTracker();
    long start = System.nanoTime();
    long end = start + length.toNanos();
    List<Callable<Tally>> tasks = new ArrayList<>();
    for (int caller = 0; caller < locks.size(); caller++) {
      int number = caller;
      tasks.add(() -> contend(number, holders, end));
    }
    List<Tally> tallies = threads.run(tasks, length);
    double seconds = length.toNanos() / 1e9;
    var all = new Tally();
    tallies.forEach(all::add);
    return all.over(seconds)
        .with(Metric.RATE, holders.handOffs() / seconds)
        .with(Metric.FAIRNESS, Fairness.of(tallies.stream().mapToLong(Tally::done).toArray()))
        .with(Metric.TWO_HOLDERS, holders.twoAtOnce());
  }

  /** Runs one caller. Grants after the round ends are released without being counted. */
  private Tally contend(int caller, HolderTracker holders, long end) throws InterruptedException {
    BenchLock lock = locks.get(caller);
    var tally = new Tally();
    for (long began = System.nanoTime(); began - end < 0; began = System.nanoTime()) {
      try {
        lock.acquire();
        long granted = System.nanoTime();
        if (granted - end < 0) {
          holders.entered(caller);
          tally.succeeded(granted - began, 0);
          holders.leaving();
        }
        lock.release();
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        tally.failed(e);
      }
    }
    return tally;
  }

  @Override
  public void close() {
    threads.close();
    Closeables.quietly(clients);
  }
}
