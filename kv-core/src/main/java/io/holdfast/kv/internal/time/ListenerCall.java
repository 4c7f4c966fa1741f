package io.holdfast.kv.internal.time;

import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Invokes user listeners on the calling thread. Exceptions and errors are logged instead of
 * propagated. Slow calls are logged because they delay later events. Thread-safe.
 */
public final class ListenerCall {
  /** Calls that take longer than this are logged. */
  public static final Duration SLOW = Duration.ofSeconds(1);

  private static final Log log = Log.of(ListenerCall.class);

  private final String source;
  private final Clock clock;

  /**
   * Creates an invoker.
   *
   * @param source the event source for log messages, such as "bucket 'settings'"
   * @param clock measures the duration of calls
   */
  public ListenerCall(String source, Clock clock) {
    this.source = source;
    this.clock = clock;
  }

  /**
   * Invokes a listener.
   *
   * @param event describes the event; converted to a string only for logging
   * @param call the listener invocation
   */
  public void tell(Object event, Runnable call) {
    long startNanos = clock.nanos();
    Throwable failure = null;
    try {
      call.run();
    } catch (Throwable e) { // Kotlin listeners can throw checked exceptions.
      failure = e;
    }
    long took = clock.nanos() - startNanos;
    try {
      report(event, failure, took);
    } catch (Throwable unreportable) {
      // Logging fails too while the heap is full, and later events must still be delivered.
    }
  }

  private void report(Object event, @Nullable Throwable failure, long tookNanos) {
    if (failure != null) {
      log.error(
          "A listener of {} failed on {}; later events will still be delivered",
          source,
          event,
          failure);
    }
    if (tookNanos > SLOW.toNanos()) {
      log.warn(
          "A listener of {} took {} to handle {}, delaying later events",
          source,
          DurationText.display(Duration.ofNanos(tookNanos)),
          event);
    }
  }
}
