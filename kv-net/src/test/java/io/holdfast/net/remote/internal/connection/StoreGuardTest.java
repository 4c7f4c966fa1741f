package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.internal.wire.InfoReply;
import io.holdfast.net.remote.internal.connection.ServerConnection.Health;
import io.holdfast.net.remote.internal.connection.StoreSurvey.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreGuardTest {
  private static final StoreId OWN = new StoreId("a", "d");
  private static final StoreId RESTORED = new StoreId("b", "restored-1");
  private static final StoreId RECOVERED = new StoreId("standalone", "recovered-2");

  private final StoreGuard guard = new StoreGuard(() -> {});

  private boolean accepts(StoreId store) {
    return guard.refusal(new Health(true, "", store, true)) == null;
  }

  @ParameterizedTest
  @CsvSource({
    "a, d, a, d, true",
    "a, d, b, d, false",
    "a, d, '', d, false",
    "a, d, '', '', false",
    "a, d, b, restored-e, true",
    "a, d, standalone, recovered-e, true",
    "a, d, standalone, '', false",
    "a, d, nats, '', false",
    "standalone, d, a, d, true",
    "standalone, d, standalone, e, false",
    "standalone, '', standalone, '', true",
    "standalone, '', a, d, true",
    "nats, '', nats, '', true",
    "'', d, a, d, true"
  })
  void shouldAcceptOnlyItsStoreOrARestore(
      String cluster, String directory, String next, String nextDirectory, boolean accepted) {
    guard.adopt(new StoreId(cluster, directory));

    assertEquals(accepted, accepts(new StoreId(next, nextDirectory)));
  }

  @Test
  void shouldNotReturnToAReplacedRestore() {
    List.of(OWN, RESTORED, RECOVERED).forEach(guard::adopt);

    assertFalse(accepts(OWN));
    assertFalse(accepts(RESTORED));
    assertTrue(accepts(RECOVERED));
  }

  @Test
  void shouldNotFollowARestoreWithLowerTokens() {
    String random = "-3f7677c5-0ad7-4b78-9d18-000000000001";
    guard.adopt(new StoreId("a", "recovered" + random + "-200"));

    assertFalse(accepts(new StoreId("b", "restored" + random + "-99")));
    assertTrue(accepts(new StoreId("b", "restored" + random + "-1000")));
    assertTrue(accepts(new StoreId("b", "restored" + random)), "made by release 0.12.0");
  }

  @Test
  void shouldRefuseALaggingNodeOnlyUntilItHasCaughtUp() {
    guard.adopt(OWN);

    assertNotNull(guard.refusal(new Health(false, "", OWN, false)));
    assertTrue(accepts(OWN));
    assertNull(guard.refusal(new Health(false, "", RESTORED, false)));
  }

  @Test
  void shouldRefuseARolledBackStoreUntilItIsRecovered() {
    guard.adopt(OWN);
    SeenRevisions old = guard.seen();
    old.foundBehind(OWN, "B");
    assertFalse(accepts(OWN));
    assertTrue(accepts(RECOVERED));

    guard.adopt(RECOVERED);
    old.saw("B", 9, 9);

    assertTrue(accepts(RECOVERED));
    assertEquals(List.of(), guard.seen().latest(9));
  }

  @Test
  void shouldLetANewClientChooseOnlyARestoreThatAloneHasALeader() {
    assertEquals(RESTORED, choose(OWN, false, RESTORED, true));
    assertEquals(OWN, choose(OWN, false, new StoreId("", "d"), false));
    assertEquals(OWN, choose(OWN, true, StoreId.NATS, true));

    assertThrows(InvalidArgumentException.class, () -> choose(RESTORED, true, OWN, true));
    assertThrows(InvalidArgumentException.class, () -> choose(RESTORED, false, OWN, true));
    assertThrows(InvalidArgumentException.class, () -> choose(RESTORED, false, OWN, false));
  }

  @Test
  void shouldRefuseUrlsThatLeadToADurableStoreAndOneInMemory() {
    var memory = new StoreId(InfoReply.STANDALONE, "");

    assertEquals(memory, choose(memory, true, memory, true));
    assertThrows(InvalidArgumentException.class, () -> choose(memory, true, OWN, true));
    assertThrows(InvalidArgumentException.class, () -> choose(OWN, true, memory, true));
    assertThrows(InvalidArgumentException.class, () -> choose(RESTORED, true, memory, true));
  }

  private static StoreId choose(StoreId one, boolean ready, StoreId two, boolean alsoReady) {
    return StoreSurvey.choose(
        List.of(new Answer("1", one, ready), new Answer("2", two, alsoReady)));
  }
}
