package io.holdfast.cli.bench.load;

import io.holdfast.cli.bench.target.BenchClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures the time from calling put to receiving the watch event, both in this process. Several
 * callers share the put rate, so that one slow put does not delay the next.
 */
final class WatchLoad implements Load {
  private static final int PUTTERS = 4;
  private static final int KEYS = 1_024;
  private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final CallerPool threads;
  private final int putters;
  private final boolean atRandom;
  private final BenchClient putter;
  private final byte[] value;
  private final long perSecond;
  private final AtomicInteger number = new AtomicInteger();
  private final ConcurrentHashMap<String, Long> sent = new ConcurrentHashMap<>();
  private final AutoCloseable watch;
  private final AutoCloseable clients;
  private volatile Histogram seen = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);

  WatchLoad(
      Row row,
      BenchClient watcher,
      BenchClient putter,
      byte[] value,
      long perSecond,
      AutoCloseable clients)
      throws Exception {
    this.atRandom = row.workload().arrivesAtRandom();
    this.putters = atRandom ? row.callers() : PUTTERS;
    this.threads = new CallerPool(putters);
    this.putter = putter;
    this.value = value;
    this.perSecond = perSecond;
    this.clients = clients;
    // Create the keys first, since some servers treat creates and updates differently.
    if (atRandom) {
      KeyFill.write(List.of(putter), KEYS, WatchLoad::key, value);
    } else {
      for (int i = 0; i < KEYS; i++) {
        putter.put(key(i), value);
      }
    }
    this.watch = watcher.watch(this::event);
  }

  private static String key(int number) {
    return "watched." + number;
  }

  private void event(String key) {
    long now = System.nanoTime();
    Long since = sent.remove(key);
    if (since != null) {
      Latencies.record(seen, now - since);
    }
  }

  @Override
  public RoundResult round(Duration length) throws InterruptedException {
    Histogram fresh = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(1), 3);
    seen = fresh;
    long start = System.nanoTime();
    long end = start + length.toNanos();
    Pace pace = Pace.at(perSecond, atRandom).between(start, end);
    List<Callable<Tally>> tasks = new ArrayList<>();
    for (int i = 0; i < putters; i++) {
      tasks.add(() -> put(pace, end));
    }
    var puts = new Tally();
    threads.run(tasks, length).forEach(puts::add);
    double seconds = (System.nanoTime() - start) / 1e9;
    long lost = awaitEvents(puts.done(), fresh);
    Optional<String> error =
        lost == 0
            ? puts.over(seconds).firstError()
            : Optional.of(lost + " events did not arrive within 5 s");
    return RoundResult.of(fresh.getTotalCount() / seconds, fresh, puts.errors() + lost, error);
  }

  private Tally put(Pace pace, long end) throws InterruptedException {
    var tally = new Tally();
    for (long due = pace.awaitTurn(); due - end < 0; due = pace.awaitTurn()) {
      String key = key(number.getAndIncrement() % KEYS);
      long began = atRandom ? due : System.nanoTime();
      sent.put(key, began);
      try {
        putter.put(key, value);
        tally.succeeded(System.nanoTime() - began, 0);
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        sent.remove(key);
        tally.failed(e);
      }
    }
    return tally;
  }

  private static long awaitEvents(long expected, Histogram seen) {
    long deadline = System.nanoTime() + MAX_LAG_NANOS;
    while (seen.getTotalCount() < expected && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
    return Math.max(0, expected - seen.getTotalCount());
  }

  @Override
  public void close() {
    threads.close();
    Closeables.quietly(watch);
    Closeables.quietly(clients);
  }
}
