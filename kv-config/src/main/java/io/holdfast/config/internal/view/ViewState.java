package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigView.State;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.kv.internal.Durations;
import io.holdfast.kv.time.Clock;
import java.time.Duration;
import java.time.Instant;

/**
 * A view's state at one moment.
 *
 * @param confirmedNanos when the store last confirmed the snapshot, on the monotonic clock; unused
 *     while {@link State#LOADING}
 * @param confirmed the same moment on the wall clock
 * @param problem why the view is not current, or empty
 */
record ViewState(
    ConfigSnapshot snapshot, State state, long confirmedNanos, Instant confirmed, String problem) {
  static final ViewState LOADING =
      new ViewState(Snapshots.EMPTY, State.LOADING, 0, Instant.EPOCH, "");

  static ViewState restored(ConfigSnapshot snapshot, Instant confirmed, Clock clock) {
    var age = Duration.between(confirmed, clock.wallTime());
    long ago = age.isNegative() ? 0 : age.toNanos();
    return new ViewState(snapshot, State.RESTORED, clock.nanos() - ago, confirmed, "");
  }

  static ViewState current(ConfigSnapshot snapshot, Clock clock) {
    return new ViewState(snapshot, State.CURRENT, clock.nanos(), clock.wallTime(), "");
  }

  ViewState failed(String why) {
    State next = state == State.CURRENT ? State.STALE : state;
    return new ViewState(snapshot, next, confirmedNanos, confirmed, why);
  }

  /** The monotonic clock can miss a suspend, and the wall clock can be set back. */
  Duration age(Clock clock) {
    var running = Duration.ofNanos(clock.nanos() - confirmedNanos);
    return Durations.max(Duration.between(confirmed, clock.wallTime()), running);
  }
}
