package io.holdfast.kv.internal.thread;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Creates named daemon threads, so that the library never keeps a JVM alive.
 *
 * <p>A pool grows on whichever thread submits a task, so its threads take nothing from that one:
 * they have no inherited thread-locals, and the context class loader of the thread that created the
 * factory. Create the factory when the client is created.
 */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Returns a thread that has not been started, with the caller's context class loader. */
  public static Thread create(String name, Runnable task) {
    return named(name).newThread(task);
  }

  /** Returns a factory that gives every thread the same name. */
  public static ThreadFactory named(String name) {
    return factory(() -> name);
  }

  /** Returns a factory whose threads are named {@code prefix-1}, {@code prefix-2} and so on. */
  public static ThreadFactory numbered(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return factory(() -> prefix + "-" + count.incrementAndGet());
  }

  private static ThreadFactory factory(Supplier<String> names) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> {
      // The lambda puts this class on the stack, by which the log recognizes these threads.
      Thread thread = new Thread(null, () -> task.run(), names.get(), 0, false);
      thread.setDaemon(true);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }
}
