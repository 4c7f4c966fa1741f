package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.session.LeaseValidity.Timestamp;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Guarantee G29 on the local clock alone: TTL 100 ms, margin 10 ms. */
class LeaseValidityTest {
  private final VirtualScheduler time = new VirtualScheduler(7);
  private int ends;
  private final LeaseValidity validity =
      new LeaseValidity(
          time.clock(),
          Duration.ofMillis(100),
          Duration.ofMillis(10),
          Timestamp.now(time.clock()),
          () -> ends++,
          () -> {});

  private void pass(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  @Test
  void shouldBeHeldForTheTtlMinusTheSafetyMargin() {
    pass(89);
    assertTrue(validity.held());
    assertEquals(Duration.ofMillis(1), validity.remaining());

    pass(1);
    assertFalse(validity.held());
  }

  @Test
  void shouldMeasureTheDeadlineFromWhenTheRenewalWasSent() {
    pass(30);
    var sent = Timestamp.now(time.clock());
    pass(50);

    assertTrue(validity.confirm(sent));

    assertEquals(Duration.ofMillis(40), validity.remaining());
  }

  @Test
  void shouldIgnoreAConfirmationAfterTheDeadline() {
    // Reported for another library: a pause before the write makes the lock useless.
    // https://github.com/lukas-krecan/ShedLock/issues/132
    pass(50);
    var sent = Timestamp.now(time.clock());
    pass(40);

    assertFalse(validity.confirm(sent), "also when nobody has asked since the deadline");
    assertFalse(validity.held());
  }

  @Test
  void shouldNotShortenTheLeaseWhenAnOlderRenewalIsConfirmedLate() {
    pass(10);
    var older = Timestamp.now(time.clock());
    pass(10);
    assertTrue(validity.confirm(Timestamp.now(time.clock())));

    assertTrue(validity.confirm(older));

    assertEquals(Duration.ofMillis(90), validity.remaining());
  }

  @Test
  void shouldPreserveTheFirstLossReasonWhenTheLeaseIsEndedTwice() {
    assertTrue(validity.end(new LossReason.Forced()));
    assertFalse(validity.end(new LossReason.Closed()));
    pass(200);

    assertFalse(validity.held());
    assertEquals(new LossReason.Forced(), validity.ended());
    assertEquals(1, ends);
  }

  @Test
  void shouldShortenTheLeaseUntilRenewalAfterAWallClockJump() {
    Duration left = validity.remaining();
    time.setWallTime(time.clock().wallTime().plusMillis(5));
    assertEquals(
        left, validity.remaining(), "half of the margin is left for clocks of different rates");
    time.setWallTime(time.clock().wallTime().plusMillis(1));
    assertEquals(left.minusMillis(6), validity.remaining());
    time.setWallTime(time.clock().wallTime().plus(left));
    assertFalse(validity.held());

    pass(5);
    assertTrue(validity.confirm(Timestamp.now(time.clock())));

    assertTrue(validity.held());
  }
}
