package io.holdfast.junit;

import io.holdfast.kv.Entry;
import io.holdfast.kv.log.CommandLog;
import io.holdfast.kv.log.DirectLog;
import io.holdfast.kv.state.StateMachine;
import io.holdfast.kv.watch.BucketView;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An in-memory store, its clock, and the simulated processes that use both. Thread-safe. */
final class TestWorld implements AutoCloseable {
  private final StateMachine state = new StateMachine();
  private final List<HoldfastProcess> processes = new CopyOnWriteArrayList<>();
  private final TestScheduler scheduler = TestScheduler.start(this::maySkip);
  private final CommandLog log = DirectLog.open(state, scheduler);

  TestScheduler scheduler() {
    return scheduler;
  }

  /** Starts a process whose lock client uses the bucket {@code locks}. */
  HoldfastProcess start(String name, String locks) {
    var process = new HoldfastProcess(name, locks, scheduler, log, state);
    processes.add(process);
    return process;
  }

  /** Closes a process. Idempotent. */
  void stop(HoldfastProcess process) {
    if (processes.remove(process)) {
      process.close();
    }
  }

  /** A skip ages no key, and a suspended process's clock would not take part in it. */
  private boolean maySkip() {
    var view = state.view();
    return processes.stream().noneMatch(HoldfastProcess::isSuspended)
        && view.bucketNames().stream()
            .map(view::bucket)
            .noneMatch(bucket -> bucket != null && hasLongTtl(bucket));
  }

  private static boolean hasLongTtl(BucketView bucket) {
    boolean ageing = bucket.config().ttl().compareTo(IdleSkips.SHORT) > 0;
    for (Entry entry = bucket.next(1, ">");
        entry != null;
        entry = bucket.next(entry.revision() + 1, ">")) {
      if (ageing || entry.ttl().nanos() > IdleSkips.SHORT.toNanos()) {
        return true;
      }
    }
    return false;
  }

  /** Closes the processes, the log and the scheduler. Idempotent. */
  @Override
  public void close() {
    processes.forEach(this::stop);
    log.close();
    scheduler.close();
  }
}
