package io.holdfast.raft.internal.link;

/** Configures the buffers in which JRaft builds its append requests. */
public final class JRaftBuffers {
  private static final String POOL_SIZE = "jraft.max_collector_size_per_thread";

  private JRaftBuffers() {}

  /**
   * Turns their pool off, unless the application has sized it. It would keep up to 256 buffers per
   * thread, each as large as the largest request it has ever held. JRaft reads the property once
   * for the JVM, so call this before loading its classes.
   */
  public static void disablePool() {
    System.getProperties().putIfAbsent(POOL_SIZE, "0");
  }
}
