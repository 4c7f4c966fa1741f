package io.holdfast.kv.internal;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates named daemon threads, so that the library never keeps a JVM alive. */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Returns a thread that has not been started. */
  public static Thread create(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a factory that gives every thread the same name. */
  public static ThreadFactory named(String name) {
    return task -> create(name, task);
  }

  /** Returns a factory whose threads are named {@code prefix-1}, {@code prefix-2} and so on. */
  public static ThreadFactory numbered(String prefix) {
    AtomicInteger count = new AtomicInteger();
    return task -> create(prefix + "-" + count.incrementAndGet(), task);
  }
}
