package io.holdfast.junit;

import io.holdfast.junit.internal.IdleSkips;
import io.holdfast.junit.internal.SharedLog;
import io.holdfast.junit.internal.TestScheduler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An in-memory store, its clock, and the simulated processes that use both. Thread-safe. */
final class TestWorld implements AutoCloseable {
  private final List<HoldfastProcess> processes = new CopyOnWriteArrayList<>();

  private final TestScheduler scheduler = TestScheduler.start(this::maySkip);
  private final SharedLog log = new SharedLog(scheduler);

  TestScheduler scheduler() {
    return scheduler;
  }

  /** Starts a process whose lock client uses the bucket {@code locks}. */
  HoldfastProcess start(String name, String locks) {
    var process = new HoldfastProcess(name, locks, scheduler, log);
    processes.add(process);
    return process;
  }

  /** Closes a process. Idempotent. */
  void stop(HoldfastProcess process) {
    if (processes.remove(process)) {
      process.close();
    }
  }

  /** A skip ages no key or ID, and a suspended process's clock would not take part in it. */
  private boolean maySkip() {
    return processes.stream().noneMatch(HoldfastProcess::isSuspended)
        && !log.awaitsExpiryAfter(IdleSkips.SHORT);
  }

  /** Closes the processes, the log and the scheduler. Idempotent. */
  @Override
  public void close() {
    processes.forEach(this::stop);
    log.close();
    scheduler.close();
  }
}
