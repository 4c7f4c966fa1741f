package io.holdfast.locks.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.LossReason;
import io.holdfast.locks.internal.session.LeaseTerm.Timestamp;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Guarantee G29 on the local clock alone: TTL 100 ms, margin 10 ms. */
class LeaseTermTest {
  private final VirtualScheduler time = new VirtualScheduler(7);
  private int ends;
  private final LeaseTerm term =
      new LeaseTerm(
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
    assertTrue(term.held());
    assertEquals(Duration.ofMillis(1), term.remaining());

    pass(1);
    assertFalse(term.held());
  }

  @Test
  void shouldMeasureTheDeadlineFromWhenTheRenewalWasSent() {
    pass(30);
    var sent = Timestamp.now(time.clock());
    pass(50);

    assertTrue(term.confirm(sent));

    assertEquals(Duration.ofMillis(40), term.remaining());
  }

  @Test
  void shouldIgnoreAConfirmationAfterTheDeadline() {
    // Reported for another library: a pause before the write makes the lock useless.
    // https://github.com/lukas-krecan/ShedLock/issues/132
    pass(50);
    var sent = Timestamp.now(time.clock());
    pass(40);

    assertFalse(term.confirm(sent), "also when nobody has asked since the deadline");
    assertFalse(term.held());
  }

  @Test
  void shouldNotShortenTheLeaseWhenAnOlderRenewalIsConfirmedLate() {
    pass(10);
    var older = Timestamp.now(time.clock());
    pass(10);
    assertTrue(term.confirm(Timestamp.now(time.clock())));

    assertTrue(term.confirm(older));

    assertEquals(Duration.ofMillis(90), term.remaining());
  }

  @Test
  void shouldPreserveTheFirstLossReasonWhenTheLeaseIsEndedTwice() {
    assertTrue(term.end(new LossReason.Forced()));
    assertFalse(term.end(new LossReason.Closed()));
    pass(200);

    assertFalse(term.held());
    assertEquals(new LossReason.Forced(), term.ended());
    assertEquals(1, ends);
  }

  @Test
  void shouldShortenTheLeaseUntilRenewalAfterAWallClockJump() {
    Duration left = term.remaining();
    time.setWallTime(time.clock().wallTime().plusMillis(5));
    assertEquals(
        left, term.remaining(), "half of the margin is left for clocks of different rates");
    time.setWallTime(time.clock().wallTime().plusMillis(1));
    assertEquals(left.minusMillis(6), term.remaining());
    time.setWallTime(time.clock().wallTime().plus(left));
    assertFalse(term.held());

    pass(5);
    assertTrue(term.confirm(Timestamp.now(time.clock())));

    assertTrue(term.held());
  }
}
