package io.holdfast.net.remote.internal.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RollbackDetectorTest {
  private final List<String> errors = new ArrayList<>();
  private final RollbackDetector detector = new RollbackDetector(errors::add);

  @Test
  void shouldReportEachRollbackOnce() {
    detector.begin("A").acknowledged(1, 7, 3);
    detector.begin("B").acknowledged(2, 9, 1);
    var concurrent = detector.begin("B");
    detector.begin("A").acknowledged(1, 9, 1);
    assertEquals(1, errors.size());

    concurrent.acknowledged(2, 3, 1);
    detector.begin("B").acknowledged(2, 4, 1);
    assertEquals(1, errors.size());

    detector.begin("B").acknowledged(2, 3, 1);
    assertEquals(2, errors.size());
  }

  @Test
  void shouldAcceptRepliesInAnyOrderAndRememberTheHighest() {
    var slow = detector.begin("A");
    detector.begin("A").acknowledged(1, 5, 1);
    slow.acknowledged(1, 2, 1);
    assertEquals(List.of(), errors);

    detector.begin("A").acknowledged(1, 4, 1);
    assertEquals(1, errors.size());
  }

  @Test
  void shouldCompareOnlyWithinOneIncarnationOfOneBucket() {
    detector.begin("A").acknowledged(5, 9, 1);
    detector.begin("B").acknowledged(5, 1, 1);
    detector.begin("A").acknowledged(6, 2, 1);
    detector.begin("A").acknowledged(4, 1, 1);
    assertEquals(List.of(), errors);

    detector.begin("A").acknowledged(4, 1, 1);
    assertEquals(1, errors.size());
  }
}
