package io.holdfast.net.remote.internal.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.net.remote.internal.request.StreamClient.BucketState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a watch whose bucket has a lower revision after a restore. */
class WatchPositionTest {
  private static BucketState at(long lastRevision) {
    return new BucketState(7, lastRevision, 0, true);
  }

  @Test
  @Tag("G22")
  void shouldResetWhenTheBucketHasLostHistory() {
    var position = new WatchPosition(Start.UPDATES);
    assertFalse(position.update(at(100)));

    assertTrue(position.update(at(60)));
    position.relist(at(60));
    position.sync();
    position.advance(60);

    assertFalse(position.update(at(61)), "once is enough");
  }

  /** The newest entry of a key may have been behind the place where the listing broke off. */
  @Test
  @Tag("G22")
  void shouldResyncWhenTheRevisionDecreasesDuringAListing() {
    var position = new WatchPosition(Start.LATEST);
    assertFalse(position.update(at(100)));
    position.advance(30);

    assertTrue(position.update(at(60)));
  }

  @Test
  @Tag("G21")
  void shouldKeepWaitingForAFutureRevision() {
    var position = new WatchPosition(Start.from(101));
    assertFalse(position.update(at(60)));

    assertFalse(position.update(at(60)));
    assertEquals(100, position.revision());
  }

  @Test
  void shouldNotMistakeALaggingReplicaForLostHistory() {
    var position = new WatchPosition(Start.UPDATES);
    assertFalse(position.update(new BucketState(7, 100, 0, false)));

    assertFalse(position.update(new BucketState(7, 99, 0, false)));
    assertEquals(100, position.revision());
  }
}
