package io.holdfast.spring.internal.method;

import io.holdfast.locks.Hold;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.protocol.HolderText;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;

/**
 * The observation of one wait for a lock. Meters get only the name's template and the outcome, so
 * their number is bounded. Spans also get the name and the holder.
 */
final class WaitObservation {
  private static final String OUTCOME = "outcome";

  private final Observation observation;

  /** Starts the observation. */
  WaitObservation(ObservationRegistry registry, String template, String lock) {
    observation =
        Observation.createNotStarted("holdfast.lock.wait", registry)
            .lowCardinalityKeyValue("name", template)
            .highCardinalityKeyValue("lock", lock)
            // The meter of waits in progress takes its tags at the start.
            .lowCardinalityKeyValue(OUTCOME, "waiting")
            .start()
            .lowCardinalityKeyValue(OUTCOME, "failed");
  }

  void granted(Hold hold) {
    observation.lowCardinalityKeyValue(OUTCOME, "granted");
    if (hold instanceof HeldLock held) {
      held.waitedFor().ifPresent(this::addHolder);
    }
  }

  void busy() {
    observation.lowCardinalityKeyValue(OUTCOME, "busy");
  }

  void failed(Throwable failure) {
    if (failure instanceof LockTimeoutException timeout && timeout.isBusy()) {
      busy();
      timeout.holder().ifPresent(this::addHolder);
    }
    observation.error(failure);
  }

  void stop() {
    observation.stop();
  }

  private void addHolder(LockStatus.Holder holder) {
    addIfKnown("holder.owner", holder.owner());
    addIfKnown("holder.host", holder.host());
    addIfKnown("holder.application", holder.application());
    addIfKnown("holder.thread", holder.thread());
    addIfKnown("holder.trace", holder.trace());
  }

  private void addIfKnown(String key, String value) {
    if (!value.isEmpty()) {
      observation.highCardinalityKeyValue(key, HolderText.printable(value));
    }
  }
}
