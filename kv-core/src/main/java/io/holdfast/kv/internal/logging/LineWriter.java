package io.holdfast.kv.internal.logging;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes lines in order on its own thread. A caller waits for its line, so a healthy output stays
 * synchronous. Once the output is late, nobody waits until it has recovered, and lines that do not
 * fit into the queue are dropped and counted.
 *
 * <p>Thread-safe. All state is guarded by this object's monitor, which is not held during a write
 * and works without allocating memory.
 */
public final class LineWriter {
  /** The longest flush, as a multiple of its timeout for one line. */
  private static final int FLUSH_FACTOR = 5;

  private final String name;
  private final int capacity;
  private final long lineTimeoutNanos;
  private final LongConsumer onDropped;
  private final WaitBudget budget = new WaitBudget();

  /** The line that is being written, or is next. */
  private @Nullable Node first;

  private @Nullable Node last;
  private long size;
  private long accepted;
  private long written;
  private long dropped;

  /** The value of {@link #written} at which {@link #dropped} is reported. */
  private long reportAt;

  /** The value of {@link #written} when a flush last timed out. */
  private long abandonedAt = -1;

  /** Whether a caller has given up on its line. Nobody waits until the queue is empty again. */
  private boolean overdue;

  private int users;
  private @Nullable Thread thread;
  private @Nullable Thread exitHook;

  /**
   * Creates a writer without starting its thread.
   *
   * @param capacity the total size of the queued lines from which further ones are dropped
   * @param lineTimeout how long {@link #flush} waits for one line
   * @param onDropped writes the number of lines that were dropped or have thrown
   */
  public LineWriter(String name, int capacity, Duration lineTimeout, LongConsumer onDropped) {
    this.name = name;
    this.capacity = capacity;
    this.lineTimeoutNanos = lineTimeout.toNanos();
    this.onDropped = onDropped;
  }

  private static final class Node {
    final Runnable line;
    final int size;
    @Nullable Node next;

    Node(Runnable line, int size) {
      this.line = line;
      this.size = size;
    }
  }

  /** Keeps the thread until {@link #release}, because there may be none to start when needed. */
  public synchronized void retain() {
    users++;
    start();
  }

  /** Undoes one {@link #retain}. Without users, the thread runs only while lines are queued. */
  public synchronized void release() {
    users--;
    notifyAll();
  }

  /** Has a line written. The caller writes it only if no thread exists and none can be started. */
  public void submit(Runnable line, int lineSize) {
    if (!enqueue(new Node(line, lineSize))) {
      writeHere(line);
    }
  }

  private synchronized boolean enqueue(Node node) {
    if (Thread.currentThread().equals(thread) || !start()) {
      return false;
    }
    if (size >= capacity) {
      drop(1);
      return true;
    }
    if (last == null) {
      first = node;
    } else {
      last.next = node;
    }
    last = node;
    size += node.size;
    accepted++;
    notifyAll();
    if (!overdue && !awaitWritten(accepted, budget.waitNanos())) {
      overdue = true;
      flushAtExit(true);
    }
    return true;
  }

  private void writeHere(Runnable line) {
    try {
      line.run();
      reportDropped();
    } catch (Throwable unwritable) {
      drop(1);
    }
  }

  /** Writes the number of dropped lines, if that is due, on a thread that has just written one. */
  void reportDropped() {
    long lines = takeDropped();
    try {
      if (lines > 0) {
        onDropped.accept(lines);
      }
    } catch (Throwable unwritable) {
      drop(lines);
    }
  }

  synchronized void drop(long lines) {
    if (dropped == 0) {
      // After the last line that is queued now, which is where the gap begins.
      reportAt = accepted - 1;
    }
    dropped += lines;
  }

  private synchronized long takeDropped() {
    long lines = written >= reportAt ? dropped : 0;
    dropped -= lines;
    return lines;
  }

  synchronized boolean isIdle() {
    return first == null;
  }

  /** Waits for the lines that are queued now, but not twice for a line that is stuck. */
  public void flush() {
    flush(FLUSH_FACTOR * lineTimeoutNanos);
  }

  /** Like {@link #flush()}, with another total timeout. */
  public synchronized void flush(long timeoutNanos) {
    long deadline = System.nanoTime() + timeoutNanos;
    long target = accepted;
    while (written < target && written != abandonedAt) {
      if (!awaitWritten(written + 1, Math.min(lineTimeoutNanos, deadline - System.nanoTime()))) {
        abandonedAt = written;
      }
    }
  }

  /** Defers an interrupt, because tasks that are being stopped log too. */
  private synchronized boolean awaitWritten(long count, long nanos) {
    long deadline = System.nanoTime() + nanos;
    boolean interrupted = Thread.interrupted();
    for (long left = nanos; written < count && left > 0; left = deadline - System.nanoTime()) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return written >= count;
  }

  private boolean start() {
    if (thread == null) {
      try {
        Thread created = newThread(this::run);
        created.start();
        thread = created;
      } catch (OutOfMemoryError shortage) {
        return false;
      }
    }
    return true;
  }

  private void run() {
    while (writeNext()) {
      // A separate method, so that no variable keeps the last line and its class loader.
    }
  }

  private boolean writeNext() {
    Node node = awaitFirst();
    if (node != null) {
      long startNanos = System.nanoTime();
      writeHere(node.line);
      finish(node, startNanos, System.nanoTime());
    }
    return node != null;
  }

  private synchronized @Nullable Node awaitFirst() {
    while (first == null && users > 0) {
      try {
        wait();
      } catch (InterruptedException ignored) {
        // Only its users end this thread.
      }
    }
    if (first == null) {
      thread = null;
    }
    return first;
  }

  private synchronized void finish(Node node, long startNanos, long endNanos) {
    first = node.next;
    size -= node.size;
    written++;
    budget.recordWrite(startNanos, endNanos);
    if (first == null) {
      last = null;
      overdue = false;
      flushAtExit(false);
    }
    notifyAll();
  }

  /** The hook exists only while lines are overdue, because it keeps this class loaded. */
  private void flushAtExit(boolean wanted) {
    try {
      if (wanted && exitHook == null) {
        exitHook = newThread(this::flush);
        Runtime.getRuntime().addShutdownHook(exitHook);
      } else if (!wanted && exitHook != null) {
        Runtime.getRuntime().removeShutdownHook(exitHook);
        exitHook = null;
      }
    } catch (Throwable exitingOrOutOfMemory) {
      exitHook = null;
    }
  }

  /** Takes nothing from the caller, whose application may be undeployed before the thread ends. */
  private Thread newThread(Runnable task) {
    var created = new Thread(null, task, name, 0, false);
    created.setDaemon(true);
    created.setContextClassLoader(null);
    return created;
  }
}
