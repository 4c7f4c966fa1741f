package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.TTL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One client has more leases than the store can renew every third of their TTL. */
@Tag("extended")
class RenewalBacklogTest {
  /** The client would send 1,200 renewals a second, and needs about 450 to lose no lease. */
  private static final int LEASES = 4000;

  private final LockWorld world = new LockWorld(1);
  private final LockWorld.Peer client = world.peer("client");
  private final Leases leases = client.leases(options -> options);
  private final List<Lease> lost = new ArrayList<>();

  @BeforeEach
  void grantLeases() {
    client.link.renewByWriting();
    client.link.delay(ofMillis(1));
    for (int i = 0; i < LEASES; i++) {
      grant(TTL);
    }
  }

  private Lease grant(Duration ttl) {
    Lease lease = world.get(leases.grantAsync(ttl));
    lease.keepAlive();
    lease.onLost(reason -> lost.add(lease));
    return lease;
  }

  @Test
  void shouldKeepEveryLeaseWhenTheStoreServesHalfOfTheUsualRenewalRate() {
    client.link.limitRate(600);

    world.time.advance(ofSeconds(30));

    assertEquals(0, lost.size());
    assertTrue(client.link.maxInFlight() < 600, client.link.maxInFlight() + " requests at once");
  }

  @Test
  void shouldRenewAShortLeaseAheadOfTheBacklog() {
    grant(ofSeconds(5));
    client.link.limitRate(600);

    world.time.advance(ofSeconds(30));

    assertEquals(0, lost.size());
  }

  @Test
  void shouldKeepMostLeasesWhenTheStoreIsTooSlowForAll() {
    client.link.limitRate(400);

    world.time.advance(ofSeconds(40));

    assertTrue(lost.size() < LEASES / 3, lost.size() + " leases were lost");
  }

  @Test
  void shouldResumeRenewalsBeforeLostRequestsTimeOut() {
    client.link.requestTimeout(ofSeconds(30));
    client.link.cut();
    world.time.advance(ofSeconds(2));
    client.link.heal();

    world.time.advance(ofSeconds(15));

    assertEquals(0, lost.size());
  }

  @Test
  void shouldDeleteALostLeaseWhenItIsRevokedDuringABacklog() {
    client.link.limitRate(400);
    assertTrue(world.time.runUntil(() -> !lost.isEmpty(), ofSeconds(20)));
    world.time.advance(ofSeconds(2));

    world.get(lost.get(0).revokeAsync());

    assertEquals(1, client.link.writes().stream().filter("commitAsync"::equals).count());
  }

  @Test
  void shouldCompleteAnExplicitRenewalDuringABacklog() {
    Lease lease = world.get(leases.grantAsync(ofSeconds(60)));
    client.link.limitRate(550);
    world.time.advance(ofSeconds(25));

    var renewal = lease.renewAsync();
    world.time.advance(ofSeconds(3));

    assertTrue(renewal.isDone() && !renewal.isCompletedExceptionally());
  }
}
