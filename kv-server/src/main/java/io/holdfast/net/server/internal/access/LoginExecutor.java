package io.holdfast.net.server.internal.access;

import io.holdfast.kv.internal.thread.DaemonThreads;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the expensive steps of logins on a small thread pool, round-robin by client address. The
 * queues are bounded by size and by the predicted wait. They are guarded by this object's monitor,
 * which is not held while a check runs.
 */
final class LoginExecutor implements AutoCloseable {
  /** Large enough for all clients behind one load balancer to log in at once. */
  static final int MAX_PER_ADDRESS = 256;

  /** A shorter check was skipped, and says nothing about the others. */
  private static final long MIN_SAMPLE_NANOS = 100_000;

  private static final int MAX_QUEUED = 1024;
  private static final long IDLE_SECONDS = 30;

  private final ThreadPoolExecutor threads;
  private final Map<InetAddress, Queue<Runnable>> waiting = new LinkedHashMap<>();
  private final long maxWaitNanos;
  private int count;
  private long averageNanos;

  /**
   * Creates {@code max} threads. Assumes the {@code expected} time per check until it has samples.
   */
  LoginExecutor(int max, Duration expected, Duration maxWait) {
    this.maxWaitNanos = maxWait.toNanos();
    this.averageNanos = expected.toNanos();
    threads =
        new ThreadPoolExecutor(
            max,
            max,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("holdfast-net-logins"));
    threads.allowCoreThreadTimeOut(true);
  }

  /** Queues a check. Returns false if it would wait too long or the executor is closed. */
  boolean offer(InetAddress from, Runnable check) {
    synchronized (this) {
      Queue<Runnable> own = waiting.computeIfAbsent(from, absent -> new ArrayDeque<>());
      if (own.size() >= MAX_PER_ADDRESS || count >= MAX_QUEUED || waitsTooLong(own.size())) {
        if (own.isEmpty()) {
          waiting.remove(from);
        }
        return false;
      }
      own.add(check);
      count++;
    }
    try {
      // One pool task per queued check keeps the pool's own queue bounded.
      threads.execute(this::runNext);
      return true;
    } catch (RejectedExecutionException closed) {
      return false;
    }
  }

  /** The first check of an address is always accepted, so that others cannot lock it out. */
  private boolean waitsTooLong(int own) {
    long ahead = 0;
    for (Queue<Runnable> each : waiting.values()) {
      ahead += Math.min(each.size(), own + 1);
    }
    return own > 0 && ahead * averageNanos / threads.getMaximumPoolSize() > maxWaitNanos;
  }

  private synchronized void record(long nanos) {
    if (nanos >= MIN_SAMPLE_NANOS) {
      averageNanos += (nanos - averageNanos) / 4;
    }
  }

  private void runNext() {
    Runnable next = next();
    if (next != null) {
      long began = System.nanoTime();
      next.run();
      record(System.nanoTime() - began);
    }
  }

  private synchronized @Nullable Runnable next() {
    Iterator<Map.Entry<InetAddress, Queue<Runnable>>> first = waiting.entrySet().iterator();
    if (!first.hasNext()) {
      return null;
    }
    Map.Entry<InetAddress, Queue<Runnable>> turn = first.next();
    InetAddress from = turn.getKey();
    Queue<Runnable> own = turn.getValue();
    first.remove();
    Runnable next = own.poll();
    count--;
    if (!own.isEmpty()) {
      // Reinserting moves this address behind the others.
      waiting.put(from, own);
    }
    return next;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
