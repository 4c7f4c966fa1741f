package io.holdfast.locks.internal.hold;

import io.holdfast.locks.HoldState;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.SteppingClock;
import io.holdfast.locks.internal.session.LeaseValidity;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import io.holdfast.locks.internal.session.LeaseValidityLincheckTest;
import java.time.Duration;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hold is released or lost, once and for all, in whatever way threads interleave. */
@Tag("G29")
@Tag("extended")
public class HoldPhaseLincheckTest {
  private static final long TTL = 100;

  private final SteppingClock clock = new SteppingClock();
  private final LeaseValidity validity =
      new LeaseValidity(
          clock, Duration.ofNanos(TTL), Duration.ZERO, new Timestamp(0, 0), () -> {}, () -> {});
  private final HoldPhase phase = new HoldPhase(validity, new HoldClock(clock, HoldTimes.ANY));

  private static String name(HoldState state) {
    return state.getClass().getSimpleName();
  }

  @Operation
  public void timePasses() {
    clock.step(TTL * 2 / 3);
  }

  @Operation
  public boolean held() {
    return phase.held();
  }

  @Operation
  public String now() {
    return name(phase.now());
  }

  /** Empty when this call released it. */
  @Operation
  public String release() {
    HoldState first = phase.release();
    return first == null ? "" : name(first);
  }

  @Operation
  public boolean lose() {
    return phase.lose(new LossReason.Forced());
  }

  @Test
  void shouldBeLinearizable() {
    LeaseValidityLincheckTest.options().check(getClass());
  }
}
