package io.holdfast.samples;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Protects prices with a read-write lock, and limits concurrent exports with a semaphore. */
public final class SharedLocksSample {
  private static final int EXPORTS = 6;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private SharedLocksSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws Exception {
    try (var node = HoldfastNode.builder().memory().start()) {
      var prices = new Prices();
      var printer = new Printer();
      run(node.store(), prices, printer);
      System.out.println("the price is " + prices.current());
      System.out.println(printer.printed() + " exports, at most " + printer.most() + " at once");
    }
  }

  static void run(KeyValueStore store, Prices prices, Printer printer)
      throws InterruptedException, ExecutionException {
    var threads = Executors.newFixedThreadPool(EXPORTS);
    try (var locks = Locks.on(store)) {
      raise(locks, prices, printer);
      Callable<Void> export =
          () -> {
            export(locks, printer);
            return null;
          };
      for (var done :
          threads.invokeAll(IntStream.range(0, EXPORTS).mapToObj(i -> export).toList())) {
        done.get();
      }
    } finally {
      threads.shutdown();
    }
  }

  /**
   * Raises the price, then downgrades to a read lock so that it cannot change before it is
   * announced.
   */
  private static void raise(Locks locks, Prices prices, Printer printer)
      throws InterruptedException {
    ReadWriteLock lock = locks.readWriteLock("prices");
    Hold reading;
    try (Hold writing = lock.writeLock().acquire(TIMEOUT)) {
      prices.raise(writing.token());
      reading = lock.downgrade(writing);
    }
    try (reading) {
      printer.announce(prices.current());
    }
  }

  private static void export(Locks locks, Printer printer) throws InterruptedException {
    try (Hold permit = locks.semaphore("exports", 2).acquire(TIMEOUT)) {
      printer.print(permit::held);
    }
  }

  /** The protected resource, which rejects stale fencing tokens. Thread-safe. */
  static final class Prices {
    private FencingToken highest = new FencingToken(0, 0);
    private int current = 100;

    synchronized void raise(FencingToken token) {
      if (highest.isAfter(token)) {
        throw new IllegalStateException("token " + token + " is older than " + highest);
      }
      highest = token;
      current++;
    }

    synchronized int current() {
      return current;
    }
  }

  /** A resource that records its peak concurrency. Thread-safe. */
  static final class Printer {
    private static final int PAGES = 20;

    private int announced;
    private int running;
    private int most;
    private int printed;

    synchronized void announce(int price) {
      announced = price;
    }

    /** Prints pages as long as {@code mayGoOn} returns true. */
    void print(BooleanSupplier mayGoOn) {
      begin();
      int pages = 0;
      while (pages < PAGES && mayGoOn.getAsBoolean()) {
        pages++;
      }
      end();
    }

    private synchronized void begin() {
      running++;
      most = Math.max(most, running);
    }

    private synchronized void end() {
      running--;
      printed++;
    }

    synchronized int announced() {
      return announced;
    }

    synchronized int most() {
      return most;
    }

    synchronized int printed() {
      return printed;
    }
  }
}
