package io.holdfast.junit;

import io.holdfast.kv.Entry;
import io.holdfast.kv.command.Command;
import io.holdfast.kv.command.MessageId;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.log.CommandLog;
import io.holdfast.kv.log.DirectLog;
import io.holdfast.kv.state.StateMachine;
import io.holdfast.kv.watch.BucketView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** An in-memory store, its clock, and the simulated processes that use both. Thread-safe. */
final class TestWorld implements AutoCloseable {
  private final StateMachine state = new StateMachine();
  private final List<HoldfastProcess> processes = new CopyOnWriteArrayList<>();

  /** The lease time until which the store may remember the ID of a write. */
  private final AtomicLong idsKeptUntil = new AtomicLong();

  private final TestScheduler scheduler = TestScheduler.start(this::maySkip);
  private final CommandLog log = DirectLog.open(state, scheduler);

  TestScheduler scheduler() {
    return scheduler;
  }

  /** Starts a process whose lock client uses the bucket {@code locks}. */
  HoldfastProcess start(String name, String locks) {
    var connection = new FaultInjectingLog(log, scheduler, this::noteId);
    var process = new HoldfastProcess(name, locks, scheduler, connection, state);
    processes.add(process);
    return process;
  }

  /** Closes a process. Idempotent. */
  void stop(HoldfastProcess process) {
    if (processes.remove(process)) {
      process.close();
    }
  }

  private void noteId(Command.Write write) {
    BucketView bucket =
        write.id() instanceof MessageId.None ? null : state.view().bucket(write.bucket());
    if (bucket != null) {
      Duration kept =
          Durations.max(bucket.config().duplicateWindow(), MessageId.Request.SHORTEST_MEMORY);
      // The write is stamped after this reading.
      long until = log.leaseNow().nanos() + kept.plusSeconds(1).toNanos();
      idsKeptUntil.accumulateAndGet(until, Math::max);
    }
  }

  /** A skip ages no key or ID, and a suspended process's clock would not take part in it. */
  private boolean maySkip() {
    var view = state.view();
    return log.leaseNow().nanos() >= idsKeptUntil.get()
        && processes.stream().noneMatch(HoldfastProcess::isSuspended)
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
