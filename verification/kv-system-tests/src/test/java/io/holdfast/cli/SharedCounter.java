package io.holdfast.cli;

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
 * One of several writers that count in one key, by compare and set over jnats, each in a part of
 * its own: so a writer can tell whether an increment happened whose answer it did not get. It tries
 * again as an application does. Runs until it is told to stop; read by other threads.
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

  /** Makes the key; whether it is there now, be it by an earlier try. */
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

  /** What everybody has counted, and the revision. */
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
        // Gives way, or the writer whose node leads would win against the others every time.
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

  /** Whether the count is at {@code next} now, be it by an earlier try. */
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

  /** The longest that one took, all its tries together. */
  Duration longest() {
    return Duration.ofNanos(longestNanos.get());
  }

  /** Starts anew with what {@link #longest} tells. */
  void forgetLongest() {
    longestNanos.set(0);
  }

  /** How far it is, for a message. */
  @Override
  public String toString() {
    return "%s: %d done, %d tries refused, the last: %s"
        .formatted(name, done.get(), tries.get(), lastRefusal);
  }

  void stop() {
    stopping = true;
  }

  /** Fails as it has failed, if it has. */
  void check() {
    AssertionError failed = failure;
    if (failed != null) {
      throw new AssertionError(failed.getMessage(), failed);
    }
  }
}
