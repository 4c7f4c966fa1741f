package io.holdfast.election.internal;

import io.holdfast.election.PartitionTask;
import io.holdfast.locks.Hold;
import org.jspecify.annotations.Nullable;

/** Binds a partition's hold to its task's thread, so that a framework can check it at a commit. */
public final class PartitionHold {
  private static final ThreadLocal<@Nullable Hold> CURRENT = new ThreadLocal<>();

  private PartitionHold() {}

  /** Returns the hold of the task on this thread, or null. */
  public static @Nullable Hold current() {
    return CURRENT.get();
  }

  /** Runs a task on this thread. */
  public static void run(PartitionTask task, String partition, Hold hold) throws Exception {
    CURRENT.set(hold);
    try {
      task.run(partition, hold);
    } finally {
      CURRENT.remove();
    }
  }
}
