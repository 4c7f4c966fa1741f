package io.holdfast.locks.internal.metrics;

import io.holdfast.kv.internal.MeterSet;
import io.holdfast.locks.LossReason;
import io.micrometer.core.instrument.Counter;
import java.util.HashMap;
import java.util.Map;

/** Counts losses by their {@code reason} tag. A close is not counted. Thread-safe. */
public final class LossCounter {
  private static final Map<Class<? extends LossReason>, String> TAGS =
      Map.of(
          LossReason.Expired.class, "expired",
          LossReason.TakenOver.class, "taken_over",
          LossReason.Forced.class, "forced",
          LossReason.UnreachablePastDeadline.class, "unreachable");

  private final Map<Class<? extends LossReason>, Counter> counters = new HashMap<>();

  /** Registers the counters; {@code timeUp} adds one for holds that reach their time limit. */
  public LossCounter(MeterSet meters, String name, String description, boolean timeUp) {
    TAGS.forEach(
        (type, tag) -> counters.put(type, meters.counter(name, description, "reason", tag)));
    if (timeUp) {
      counters.put(LossReason.TimeUp.class, meters.counter(name, description, "reason", "time_up"));
    }
  }

  public void count(LossReason reason) {
    Counter counter = counters.get(reason.getClass());
    if (counter != null) {
      counter.increment();
    }
  }
}
