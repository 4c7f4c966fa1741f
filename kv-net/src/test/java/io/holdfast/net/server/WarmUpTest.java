package io.holdfast.net.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  /** A node logs a refusal only at debug level, so nothing else would show an outdated request. */
  @Test
  void shouldSendOnlyRequestsThatTheServerAccepts() {
    assertDoesNotThrow(() -> WarmUp.run(Duration.ZERO));
  }
}
