package io.holdfast.shedlock;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A per-thread stack of task locks, innermost first. A lock released by another thread is removed
 * the next time its own thread reads the stack.
 */
final class ThreadTasks {
  private static final ThreadLocal<Deque<TaskHold>> HOLDS =
      ThreadLocal.withInitial(ArrayDeque::new);

  private ThreadTasks() {}

  static void add(TaskHold taken) {
    HOLDS.get().push(taken);
  }

  static void forEach(Consumer<TaskHold> action) {
    HOLDS.get().forEach(action);
    forgetUnlocked();
  }

  static Optional<TaskHold> innermost() {
    var innermost = HOLDS.get().stream().filter(hold -> !hold.unlocked()).findFirst();
    forgetUnlocked();
    return innermost;
  }

  /**
   * Removes released locks, and clears the empty thread-local so that pooled threads do not leak
   * it.
   */
  static void forgetUnlocked() {
    var holds = HOLDS.get();
    holds.removeIf(TaskHold::unlocked);
    if (holds.isEmpty()) {
      HOLDS.remove();
    }
  }
}
