package io.holdfast.kv.internal.logging;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Decides which log lines leave their caller's thread, and owns their writer. Thread-safe. */
public final class HandOff {
  private static final int MAX_LINES = 8192;
  private static final String THREAD = "holdfast-log-writer";

  /**
   * Prefixes of the classes that run work for which others wait. Reading the stack costs nothing
   * until a line is logged, and also covers threads that libraries or the application create.
   */
  private static final List<String> DISPATCHERS =
      List.of(
          "io.holdfast.kv.time.",
          "io.holdfast.kv.internal.thread.Mailbox",
          "io.holdfast.kv.internal.thread.Offer",
          "io.holdfast.kv.internal.time.ListenerCall",
          "io.holdfast.kv.internal.time.Repeating",
          "io.holdfast.kv.internal.engine.log.Combiner",
          "io.holdfast.kv.internal.thread.DaemonThreads",
          "io.holdfast.kv.internal.FairLimiter",
          "io.holdfast.kv.internal.InterruptibleTask",
          "io.holdfast.kv.internal.Supervisor",
          "io.holdfast.kv.internal.engine.store.CallbackExecutor",
          "io.holdfast.kv.internal.engine.store.WatchDispatcher",
          "io.netty.util.concurrent.",
          "com.alipay.sofa.jraft.");

  static final LineWriter WRITER =
      new LineWriter(THREAD, MAX_LINES, Duration.ofSeconds(2), HandOff::reportDropped);

  private static volatile boolean disabled;

  static {
    // A class of the JDK that is first initialized while the heap is full stays unusable.
    var _ = isDispatched(null);
  }

  private HandOff() {}

  /** Keeps every line on its caller's thread, in a process whose log cannot block. */
  public static void disable() {
    disabled = true;
  }

  /** Keeps the writer's thread until {@link #release}. */
  public static void retain() {
    WRITER.retain();
  }

  /**
   * Undoes one {@link #retain}. An application's thread waits a limited time for queued lines.
   *
   * @param user the calling class, which is on the stack because it is being closed, not because it
   *     runs a task
   */
  public static void release(Class<?> user) {
    WRITER.release();
    if (!WRITER.isIdle() && !isDispatched(user.getName())) {
      flush();
    }
  }

  /** Waits a limited time for queued lines. */
  public static void flush() {
    WRITER.flush();
  }

  /** Returns whether the calling thread is running work of Holdfast's for which others wait. */
  public static boolean isDispatched() {
    return isDispatched(null);
  }

  static boolean isNeeded() {
    return !disabled && isDispatched(null);
  }

  private static boolean isDispatched(@Nullable String ignoredClass) {
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      for (String prefix : DISPATCHERS) {
        if (frame.getClassName().startsWith(prefix) && !frame.getClassName().equals(ignoredClass)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Has a line written with the caller's thread name, MDC and context class loader. */
  static void submit(Runnable line) {
    Context caller = Context.current();
    WRITER.submit(
        () -> {
          Context own = Context.current();
          try {
            caller.apply();
            line.run();
          } finally {
            own.apply();
          }
        },
        1);
  }

  private static void reportDropped(long lines) {
    LoggerFactory.getLogger("io.holdfast.logging")
        .warn("Dropped {} log line(s), because the log was blocked or failed", lines);
  }

  private record Context(
      String threadName, @Nullable ClassLoader loader, @Nullable Map<String, String> mdc) {
    static Context current() {
      Thread thread = Thread.currentThread();
      return new Context(
          thread.getName(), thread.getContextClassLoader(), MDC.getCopyOfContextMap());
    }

    void apply() {
      Thread.currentThread().setName(threadName);
      Thread.currentThread().setContextClassLoader(loader);
      if (mdc == null) {
        MDC.clear();
      } else {
        MDC.setContextMap(mdc);
      }
    }
  }
}
