package io.holdfast.junit.internal;

import java.util.List;
import java.util.Set;

/** The threads that were alive when a test started. Immutable. */
public record RunningThreads(Set<Thread> before) {
  /**
   * Name prefixes of threads that start lazily or exit on their own: those of the JVM, JUnit,
   * Netty, this extension, the pool of a cluster node, the starter of threads and closed lock
   * clients.
   */
  private static final List<String> SHARED =
      List.of(
          "ForkJoinPool.commonPool",
          "CompletableFutureDelayScheduler",
          "junit-",
          "globalEventExecutor",
          "holdfast-locks-pool",
          "holdfast-net",
          "holdfast-raft-task",
          "holdfast-thread-starter",
          TestScheduler.THREADS);

  /** The thread groups of process reapers and virtual thread carriers. */
  private static final Set<String> JVM_GROUPS = Set.of("InnocuousThreadGroup", "CarrierThreads");

  public static RunningThreads now() {
    return new RunningThreads(Set.copyOf(Thread.getAllStackTraces().keySet()));
  }

  /** Returns the names of live threads started since this snapshot. */
  public List<String> since() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread) && !isShared(thread))
        .map(Thread::getName)
        .sorted()
        .toList();
  }

  private static boolean isShared(Thread thread) {
    ThreadGroup group = thread.getThreadGroup();
    boolean jvms =
        group == null || group.getParent() == null || JVM_GROUPS.contains(group.getName());
    return jvms || SHARED.stream().anyMatch(thread.getName()::startsWith);
  }
}
