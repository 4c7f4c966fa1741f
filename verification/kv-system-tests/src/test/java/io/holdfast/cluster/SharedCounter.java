package io.holdfast.cluster;

import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueEntry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One of several writers that increment one key by compare-and-set through jnats. Each has its own
 * part of the value, so it can check an increment whose reply was lost. Retries as an application
 * does, until it is stopped. Other threads read its results.
 */
final class SharedCounter implements Runnable {
  private static final String KEY = "counter";
  private static final long MOST_REST_MILLIS = 50;
  private static final long MOST_BETWEEN_TRIES_MILLIS = 10;

  private final String name;
  private final KeyValue kv;
  private final Duration patience;
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final AtomicLong tries = new AtomicLong();
  private volatile String lastRefusal = "none";
  private volatile boolean stopping;
  private volatile @Nullable AssertionError failure;

  /**
   * A writer.
   *
   * @param patience how long one increment may take, all its tries together
   */
  SharedCounter(String name, KeyValue kv, Duration patience) {
    this.name = name;
    this.kv = kv;
    this.patience = patience;
  }

  /** Creates the key, and returns whether it now exists, possibly from an earlier attempt. */
  static boolean created(KeyValue kv) {
    try {
      kv.create(KEY, new Seen(Map.of(), 0).with("start", 0));
      return true;
    } catch (IOException | JetStreamApiException notYet) {
      return isThere(kv);
    }
  }

  private static boolean isThere(KeyValue kv) {
    try {
      return kv.get(KEY) != null;
    } catch (IOException | JetStreamApiException notYet) {
      return false;
    }
  }

  /** The counts of all writers, and the revision. */
  record Seen(Map<String, Long> counts, long revision) {
    private static Seen of(KeyValueEntry entry) {
      var counts = new TreeMap<String, Long>();
      String text = new String(entry.getValue(), StandardCharsets.UTF_8);
      for (String part : text.split(" ", -1)) {
        int sign = part.indexOf('=');
        counts.put(part.substring(0, sign), Long.parseLong(part.substring(sign + 1)));
      }
      return new Seen(counts, entry.getRevision());
    }

    long of(String name) {
      return counts.getOrDefault(name, 0L);
    }

    private byte[] with(String name, long count) {
      var all = new TreeMap<>(counts);
      all.put(name, count);
      return all.entrySet().stream()
          .map(each -> each.getKey() + "=" + each.getValue())
          .collect(Collectors.joining(" "))
          .getBytes(StandardCharsets.UTF_8);
    }
  }

  static Seen read(KeyValue kv) throws IOException, JetStreamApiException {
    KeyValueEntry entry = kv.get(KEY);
    if (entry == null) {
      throw new AssertionError("the counter is gone");
    }
    return Seen.of(entry);
  }

  @Override
  public void run() {
    try {
      while (!stopping) {
        increment();
        // Backs off, because the writer on the leader would otherwise always win.
        pause(ThreadLocalRandom.current().nextLong(MOST_REST_MILLIS));
      }
    } catch (AssertionError e) {
      failure = e;
    } catch (RuntimeException e) {
      failure = new AssertionError(name + " failed: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = new AssertionError(name + " was interrupted", e);
    }
  }

  private void increment() throws InterruptedException {
    long began = System.nanoTime();
    while (!tried(done.get() + 1, began)) {
      pause(ThreadLocalRandom.current().nextLong(MOST_BETWEEN_TRIES_MILLIS));
    }
    done.incrementAndGet();
    longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
  }

  private static void pause(long millis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(millis);
  }

  /** Returns whether the count is now {@code next}, possibly from an earlier attempt. */
  private boolean tried(long next, long began) {
    try {
      Seen seen = read(kv);
      if (seen.of(name) > next || seen.of(name) < next - 1) {
        throw new AssertionError(name + " is to write " + next + " and found " + seen);
      }
      if (seen.of(name) == next - 1) {
        kv.update(KEY, seen.with(name, next), seen.revision());
      }
      return true;
    } catch (IOException | JetStreamApiException | IllegalStateException refused) {
      tries.incrementAndGet();
      lastRefusal = refused.toString();
      if (System.nanoTime() - began > patience.toNanos()) {
        throw new AssertionError(
            name + " got no further than " + done.get() + " for " + patience, refused);
      }
      return false;
    }
  }

  String name() {
    return name;
  }

  /** Increments that are known to have happened. */
  long done() {
    return done.get();
  }

  /** Returns the duration of the slowest increment, including its retries. */
  Duration longest() {
    return Duration.ofNanos(longestNanos.get());
  }

  /** Resets {@link #longest}. */
  void forgetLongest() {
    longestNanos.set(0);
  }

  /** Describes the progress, for a failure message. */
  @Override
  public String toString() {
    return "%s: %d done, %d tries refused, the last: %s"
        .formatted(name, done.get(), tries.get(), lastRefusal);
  }

  void stop() {
    stopping = true;
  }

  /** Rethrows the writer's failure, if any. */
  void check() {
    AssertionError failed = failure;
    if (failed != null) {
      throw new AssertionError(failed.getMessage(), failed);
    }
  }
}
