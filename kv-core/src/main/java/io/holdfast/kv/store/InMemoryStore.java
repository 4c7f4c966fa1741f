package io.holdfast.kv.store;

import io.holdfast.kv.Internal;
import io.holdfast.kv.command.CommandRules;
import io.holdfast.kv.log.DirectLog;
import io.holdfast.kv.state.StateMachine;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens non-persistent, in-process stores for tests and experiments. */
public final class InMemoryStore {
  private static final String DESCRIPTION = "in memory";

  private InMemoryStore() {}

  /**
   * Opens a store with its own callback threads.
   *
   * @return the store, which stops those threads when closed
   */
  public static LocalStore open() {
    var scheduler = ThreadScheduler.create("holdfast-memory");
    return open(scheduler, null, scheduler::close, failure -> {});
  }

  /**
   * Opens a store on an existing scheduler.
   *
   * @param scheduler supplies time and callback threads; the caller remains responsible for closing
   *     it
   * @return the store
   */
  public static LocalStore open(Scheduler scheduler) {
    return open(scheduler, null, () -> {}, failure -> {});
  }

  /**
   * Opens a store that publishes request, size and watch metrics.
   *
   * @param scheduler supplies time and callback threads; the caller remains responsible for closing
   *     it
   * @param meters the registry, or null to disable metrics
   * @return the store
   */
  public static LocalStore open(Scheduler scheduler, @Nullable MeterRegistry meters) {
    return open(scheduler, meters, failure -> {});
  }

  /** Opens a store that calls {@code onFatal} after a failure has stopped it. */
  @Internal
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
            DESCRIPTION,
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
