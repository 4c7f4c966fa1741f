package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client closes while its leader's task ignores the interrupt. */
@Tag("extended")
class SlowShutdownTest {
  private static final Duration BOUND = Duration.ofSeconds(30);
  private static final Duration LONG_TTL = Duration.ofMinutes(2);

  private final KeyValueStore store = InMemoryStore.open();
  private final Elections next = Elections.on(store);
  private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

  @AfterEach
  void close() {
    mayReturn.complete(null);
    next.close();
    store.close();
  }

  @Test
  void shouldElectTheSuccessorOnlyWhenTheTaskReturns() throws Exception {
    var old = leader(LONG_TTL);
    var successor = next.election("a").campaignAsync(Bytes.EMPTY);

    old.close();
    assertTrue(isLedByTheOldTask());

    mayReturn.complete(null);
    assertTrue(Eventually.within(BOUND, successor).isLeader());
  }

  @Test
  void shouldNotHandOverWhenADrainTimesOut() throws Exception {
    var old = leader(LONG_TTL);

    assertFalse(old.drain(Duration.ofMillis(10)));

    assertTrue(isLedByTheOldTask());
  }

  @Test
  void shouldReleaseTheClientsOtherLeadershipsWhileOneTaskIsSlow() throws Exception {
    var old = leader(LONG_TTL);
    old.election("b").campaign(Bytes.EMPTY);

    old.drain(Duration.ZERO);

    assertTrue(Eventually.within(BOUND, next.election("b").leaderAsync()).isEmpty());
  }

  @Test
  void shouldLetTheLeaseExpireIfTheTaskNeverReturns() {
    leader(Duration.ofSeconds(2)).close();

    assertTrue(Eventually.within(BOUND, next.election("a").campaignAsync(Bytes.EMPTY)).isLeader());
  }

  private Elections leader(Duration leaseTtl) {
    var old =
        Elections.on(
            store,
            options ->
                options.owner("old").leaseTtl(leaseTtl).closeTimeout(Duration.ofMillis(300)));
    var running = new CompletableFuture<Void>();
    old.election("a")
        .runWhileLeader(
            Bytes.EMPTY,
            term -> {
              running.complete(null);
              mayReturn.join();
            });
    Eventually.within(BOUND, running);
    return old;
  }

  private boolean isLedByTheOldTask() {
    return Eventually.within(BOUND, next.election("a").leaderAsync())
        .filter(leader -> leader.owner().equals("old"))
        .isPresent();
  }
}
