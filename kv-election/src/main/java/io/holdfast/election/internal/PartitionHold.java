package io.holdfast.election.internal;

import io.holdfast.kv.internal.MdcScope;
import io.holdfast.locks.Hold;
import java.util.concurrent.Callable;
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
  @SuppressWarnings("try")
  public static <T> T call(Hold hold, Callable<T> task) throws Exception {
    CURRENT.set(hold);
    try (var logged = new MdcScope("partition", hold.name(), hold.token())) {
      return task.call();
    } finally {
      CURRENT.remove();
    }
  }
}
