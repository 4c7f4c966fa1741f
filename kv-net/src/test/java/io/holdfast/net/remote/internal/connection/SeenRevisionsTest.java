package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.net.internal.wire.SeenRevision;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeenRevisionsTest {
  private static final StoreId STORE = new StoreId("a", "d");

  private int rollbacks;
  private final SeenRevisions seen = new SeenRevisions(STORE, () -> rollbacks++);

  @Test
  void shouldFailEachWriteThatRepeatsARevisionAndReportOnce() {
    seen.beginWrite("A").acknowledged(1, 7, 3);
    seen.saw("B", 2, 9);

    for (Runnable write :
        List.<Runnable>of(
            () -> seen.beginWrite("A").acknowledged(1, 9, 1),
            () -> seen.beginWrite("B").acknowledged(2, 3, 1))) {
      var failure = assertThrows(IndeterminateException.class, write::run);
      assertTrue(failure.getMessage().contains("holdfast recover"), failure.getMessage());
    }
    assertEquals(1, rollbacks);
  }

  @Test
  void shouldAcceptRepliesInAnyOrderAndRememberTheHighest() {
    var slow = seen.beginWrite("A");
    seen.beginWrite("A").acknowledged(1, 5, 1);
    slow.acknowledged(1, 2, 1);
    seen.beginWrite("A").acknowledged(6);

    assertEquals(List.of(new SeenRevision("A", 1, 6)), seen.latest(9));
    assertNull(seen.rollback());
  }

  @Test
  void shouldCompareOnlyWithinOneIncarnationOfOneBucket() {
    seen.beginWrite("A").acknowledged(5, 9, 1);
    seen.beginWrite("B").acknowledged(5, 1, 1);
    seen.beginWrite("A").acknowledged(6, 2, 1);
    seen.saw("A", 5, 10);

    assertEquals(List.of(new SeenRevision("A", 6, 2)), seen.latest(1));
    assertNull(seen.rollback());
  }

  @Test
  void shouldIgnoreThatAnotherStoreIsBehind() {
    seen.foundBehind(new StoreId("b", "restored-e"), "A");
    seen.foundBehind(new StoreId("standalone", ""), "A");
    assertNull(seen.rollback());

    seen.foundBehind(STORE, "A");
    assertNotNull(seen.rollback());
  }

  @Test
  void shouldForgetTheOldestOfTooManyBuckets() {
    for (int i = 0; i < 10_000; i++) {
      seen.saw("B" + i, 1, 1);
    }

    assertTrue(seen.latest(10_000).size() <= 4_096);
    assertEquals("B9000", seen.latest(1_000).get(999).bucket());
  }

  @Test
  void shouldFitItsRequestIntoTheSmallestPayload() {
    for (char name = 'a'; name <= 'z'; name++) {
      seen.saw(String.valueOf(name).repeat(250), Long.MAX_VALUE, Long.MAX_VALUE);
    }

    for (int limit : List.of(1_024, 1_050, 1_400, 4_096)) {
      assertTrue(InfoRequest.checking(seen, limit).length() <= limit);
    }
  }
}
