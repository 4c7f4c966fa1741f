package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G1")
class ApplyWaitsTest {
  private final ApplyWaits waits = new ApplyWaits();

  @Test
  void shouldHoldAReadUntilItsIndexIsApplied() {
    var earlier = waits.await(5);
    var later = waits.await(6);

    waits.applied(4);
    assertFalse(earlier.isDone());
    waits.applied(5);

    assertTrue(earlier.isDone());
    assertFalse(later.isDone());
  }

  @Test
  void shouldNotHoldAReadWhoseIndexWasAppliedBefore() {
    waits.applied(5);
    waits.applied(3);

    assertTrue(waits.await(5).isDone());
    assertFalse(waits.await(6).isDone());
  }
}
