package io.holdfast.net.access;

import io.holdfast.kv.internal.DaemonThreads;
import java.net.InetAddress;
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
 * Runs expensive login checks on a small thread pool, round-robin by client address. The queues are
 * bounded and guarded by this object's monitor, which is not held while a check runs.
 */
final class LoginExecutor implements AutoCloseable {
  /** Large enough for a client's whole connection pool to log in at once. */
  static final int MAX_PER_ADDRESS = 64;

  private static final int MAX_QUEUED = 1024;
  private static final long IDLE_SECONDS = 30;

  private final ThreadPoolExecutor threads;
  private final Map<InetAddress, Queue<Runnable>> waiting = new LinkedHashMap<>();
  private int count;

  LoginExecutor() {
    int max = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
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

  /** Queues a check. Returns false if the queue is full or the executor is closed. */
  boolean offer(InetAddress from, Runnable check) {
    synchronized (this) {
      Queue<Runnable> own = waiting.computeIfAbsent(from, absent -> new ArrayDeque<>());
      if (own.size() >= MAX_PER_ADDRESS || count >= MAX_QUEUED) {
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

  private void runNext() {
    Runnable next = next();
    if (next != null) {
      next.run();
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
