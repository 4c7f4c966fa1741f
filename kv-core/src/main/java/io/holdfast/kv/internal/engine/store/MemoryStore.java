package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.internal.engine.command.CommandRules;
import io.holdfast.kv.internal.engine.log.DirectLog;
import io.holdfast.kv.internal.engine.state.StateMachine;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Assembles a store whose log keeps nothing. */
public final class MemoryStore {
  private MemoryStore() {}

  /** Opens a store with callback threads of its own. */
  public static LocalStore open() {
    var scheduler = ThreadScheduler.create("holdfast-memory");
    return open(scheduler, null, scheduler::close, failure -> {});
  }

  /** Opens a store on the caller's scheduler. */
  public static LocalStore open(Scheduler scheduler) {
    return open(scheduler, null, failure -> {});
  }

  /** Opens a store that calls {@code onFatal} after a failure has stopped it. */
  public static LocalStore open(
      Scheduler scheduler, @Nullable MeterRegistry meters, Consumer<Throwable> onFatal) {
    return open(scheduler, meters, () -> {}, onFatal);
  }

  private static LocalStore open(
      Scheduler scheduler,
      @Nullable MeterRegistry meters,
      Runnable afterClose,
      Consumer<Throwable> onFatal) {
    var state = new StateMachine();
    return new LogBackedStore(
            "in memory",
            DirectLog.open(state, scheduler, onFatal),
            state,
            scheduler,
            LogBackedStore.DEFAULT_TIMEOUT,
            CommandRules.DEFAULT,
            meters,
            afterClose)
        .supervised();
  }
}
