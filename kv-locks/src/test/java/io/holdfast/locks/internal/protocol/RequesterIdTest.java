package io.holdfast.locks.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.HashSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RequesterIdTest {
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void shouldRecoverTheRequesterFromAnAttemptId() {
    var asker = RequesterId.thisThread();
    String first = asker.newId(random);
    String second = asker.newId(random);

    assertNotEquals(first, second);
    assertEquals(asker, RequesterId.of(first));
    assertEquals(asker, RequesterId.of(second));
  }

  /** Threads have the same numbers in every process. */
  @Test
  void shouldDistinguishEqualThreadIdsInDifferentProcesses() {
    var askers = new HashSet<RequesterId>();
    for (int process = 0; process < 100; process++) {
      long drawn = random.nextLong();
      for (int thread = 1; thread <= 100; thread++) {
        askers.add(RequesterId.of(drawn, thread));
      }
    }
    assertEquals(100 * 100, askers.size());
  }

  @Test
  void shouldNeverTreatTwoUnknownRequestersAsTheSame() {
    assertNotEquals(
        RequesterId.of(RequesterId.UNKNOWN.newId(random)),
        RequesterId.of(RequesterId.UNKNOWN.newId(random)));
    assertEquals(RequesterId.UNKNOWN, RequesterId.of("written by hand"));
    assertEquals(RequesterId.UNKNOWN, RequesterId.of(""));
  }
}
