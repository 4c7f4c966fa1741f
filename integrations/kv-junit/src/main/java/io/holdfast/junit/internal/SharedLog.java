package io.holdfast.junit.internal;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.CommandRules;
import io.holdfast.kv.internal.engine.log.CommandLog;
import io.holdfast.kv.internal.engine.log.DirectLog;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.internal.engine.store.LogBackedStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.time.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The log and the state that the processes of one test share. Thread-safe. */
public final class SharedLog implements AutoCloseable {
  private final StateMachine state = new StateMachine();
  private final Scheduler scheduler;
  private final CommandLog log;

  /** The lease time until which the store remembers the ID of a write. */
  private final AtomicLong idsKeptUntil = new AtomicLong();

  public SharedLog(Scheduler scheduler) {
    this.scheduler = scheduler;
    this.log = DirectLog.open(state, scheduler);
  }

  /** Opens a store whose callbacks wait while {@code process} is paused; the log keeps running. */
  public ProcessStore connect(Scheduler process, MeterRegistry meters) {
    var connection = new FaultInjectingLog(log, scheduler, this::noteId);
    return new ProcessStore(
        connection,
        new LogBackedStore(
            "in-memory test store",
            connection,
            state,
            process,
            LogBackedStore.DEFAULT_TIMEOUT,
            CommandRules.DEFAULT,
            meters,
            () -> {}));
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

  /** Returns whether the store remembers a write's ID, or has an entry with a longer TTL. */
  public boolean awaitsExpiryAfter(Duration limit) {
    var view = state.view();
    return log.leaseNow().nanos() < idsKeptUntil.get()
        || view.bucketNames().stream()
            .map(view::bucket)
            .anyMatch(bucket -> bucket != null && hasLongTtl(bucket, limit));
  }

  private static boolean hasLongTtl(BucketView bucket, Duration limit) {
    boolean ageing = bucket.config().ttl().compareTo(limit) > 0;
    for (Entry entry = bucket.next(1, ">");
        entry != null;
        entry = bucket.next(entry.revision() + 1, ">")) {
      if (ageing || entry.ttl().nanos() > limit.toNanos()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    log.close();
  }
}
