package io.holdfast.locks.internal.session;

import io.holdfast.locks.LossReason;
import io.holdfast.locks.SteppingClock;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the validity is linearizable, so that a lease is never valid after it has ended. */
@Tag("G29")
@Tag("extended")
public class LeaseValidityLincheckTest {
  private static final long TTL = 100;

  private final SteppingClock clock = new SteppingClock();
  private final LeaseValidity validity =
      new LeaseValidity(
          clock, Duration.ofNanos(TTL), Duration.ZERO, new Timestamp(0, 0), () -> {}, () -> {});

  @Operation
  public void timePasses() {
    clock.step(TTL * 2 / 3);
  }

  @Operation
  public boolean held() {
    return validity.held();
  }

  /** A renewal that was sent at the beginning of the second step. */
  @Operation
  public boolean confirm() {
    return validity.confirm(new Timestamp(TTL * 2 / 3, TTL * 2 / 3));
  }

  @Operation
  public boolean end() {
    return validity.end(new LossReason.Closed());
  }

  @Operation
  public String ended() {
    LossReason reason = validity.ended();
    return reason == null ? "" : reason.getClass().getSimpleName();
  }

  @Test
  void shouldBeLinearizable() {
    options().check(getClass());
  }

  /** Enough to find a lease that a late confirmation revives, in some seconds. */
  public static ModelCheckingOptions options() {
    return new ModelCheckingOptions()
        .threads(2)
        .actorsPerThread(3)
        .actorsBefore(1)
        .actorsAfter(1)
        .iterations(TestDepth.of(3, 10))
        .invocationsPerIteration(300);
  }
}
