package io.holdfast.net.server.internal.connection;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseDetectorTest {
  private long now;
  private final PauseDetector detector = new PauseDetector(() -> now);
  private final long opened = detector.tick();

  @Test
  void shouldAcceptInputAfterAShortPause() {
    now += TimeUnit.SECONDS.toNanos(4);

    assertFalse(detector.isStale(opened));
  }

  @Test
  void shouldTreatInputAsStaleOnlyRightAfterALongProcessPause() {
    now += TimeUnit.SECONDS.toNanos(30);

    assertTrue(detector.isStale(opened));
    assertFalse(detector.isStale(detector.tick()), "a new connection");
    now += TimeUnit.SECONDS.toNanos(3);
    assertFalse(detector.isStale(opened), "a connection that was idle");
  }
}
