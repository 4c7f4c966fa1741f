package io.holdfast.schedule.internal.runner;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the active runs of a process, and serves waiting jobs in order. Confined to the mailbox.
 */
final class RunSlots {
  private final Set<JobRunner> holders = new HashSet<>();
  private final Set<JobRunner> waiters = new LinkedHashSet<>();
  private int limit = Integer.MAX_VALUE;

  void limit(int runs) {
    limit = runs;
  }

  /** Returns whether the runner has a slot. If not, it is woken when it has one. */
  boolean take(JobRunner runner) {
    if (holders.size() < limit) {
      holders.add(runner);
    } else if (!holders.contains(runner)) {
      waiters.add(runner);
    }
    return holders.contains(runner);
  }

  /** Gives up the runner's slot or its place in the queue. */
  void release(JobRunner runner) {
    waiters.remove(runner);
    if (holders.remove(runner) && !waiters.isEmpty()) {
      JobRunner next = waiters.iterator().next();
      waiters.remove(next);
      holders.add(next);
      next.wakeLater();
    }
  }
}
