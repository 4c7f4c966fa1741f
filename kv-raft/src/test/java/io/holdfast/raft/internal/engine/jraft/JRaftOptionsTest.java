package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class JRaftOptionsTest {
  @Test
  void shouldKeepFewerLargeEntriesInFlightThanSmallOnes() {
    assertEquals(32, JRaftOptions.window(1));
    assertEquals(16, JRaftOptions.window(2 << 20));
    assertEquals(1, JRaftOptions.window(48 << 20));
  }
}
