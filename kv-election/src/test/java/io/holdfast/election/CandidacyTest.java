package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests guarantee G31 for candidates that campaign repeatedly. */
@Tag("G31")
class CandidacyTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualScheduler time = new VirtualScheduler(6);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SplittableRandom random = new SplittableRandom(6);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final List<String> heard = new ArrayList<>();
  private final Candidate alice = new Candidate("alice");
  private final Candidate bob = new Candidate("bob");

  /** Records each candidate's notifications. */
  private final class Candidate implements TermListener {
    final String name;
    final ClientScheduler scheduler;
    final Elections elections;
    final Election election;
    Runnable whenRevoked = () -> {};

    Candidate(String name) {
      this.name = name;
      this.scheduler = time.client(name);
      this.elections =
          Elections.on(
              store,
              LocksOptions.on(scheduler)
                  .bucket(Elections.BUCKET)
                  .owner(name)
                  .leaseTtl(TTL)
                  .meters(registry)
                  .random(random));
      this.election = elections.election("office");
    }

    Candidacy startCandidacy() {
      var candidacy = election.startCandidacy(Bytes.utf8(name), this);
      time.advance(Duration.ofMillis(1));
      return candidacy;
    }

    @Override
    public void onElected(Leadership term) {
      heard.add(name + " leads");
    }

    @Override
    public void onRevoked(Leadership term, Revocation reason) {
      heard.add(name + " " + reason.getClass().getSimpleName());
      whenRevoked.run();
    }
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(10));
  }

  private void pass(Duration span) {
    time.advance(span);
  }

  private Optional<String> leader() {
    return get(alice.election.leaderAsync()).map(Leader::owner);
  }

  @Test
  void shouldRejoinTheEndOfTheQueueAfterResigning() {
    var first = alice.startCandidacy();
    bob.startCandidacy();

    get(first.resignAsync());
    pass(Duration.ofSeconds(1));
    assertEquals(List.of("alice leads", "alice Resigned", "bob leads"), heard);
    assertInstanceOf(CandidacyState.Campaigning.class, first.state());

    bob.scheduler.kill();
    pass(TTL.multipliedBy(2));
    assertEquals(Optional.of("alice"), leader());
  }

  @Test
  void shouldCampaignAgainAfterLosingLeadership() {
    // Reported for another library: no candidate campaigns after a loss.
    // https://github.com/fabric8io/kubernetes-client/issues/6020
    var first = alice.startCandidacy();
    alice.scheduler.pause();
    pass(TTL.multipliedBy(2));
    alice.scheduler.resume();
    pass(TTL);

    assertEquals(List.of("alice leads", "alice Lost", "alice leads"), heard);
    assertTrue(first.term().orElseThrow().isLeader());
  }

  @Test
  void shouldCampaignAgainAfterResigningViaTheLeadershipHandle() {
    var first = alice.startCandidacy();

    get(first.term().orElseThrow().resignAsync());
    pass(Duration.ofSeconds(1));

    assertEquals(List.of("alice leads", "alice Resigned", "alice leads"), heard);
  }

  @Test
  void shouldKeepLeadershipUntilOnRevokedReturns() {
    var first = alice.startCandidacy();
    bob.startCandidacy();
    var term = first.term().orElseThrow();
    alice.whenRevoked =
        () -> {
          assertFalse(term.isLeader(), "the work would go on");
          pass(Duration.ofSeconds(60));
          heard.add("alice has stopped");
        };

    get(first.resignAsync());
    pass(Duration.ofSeconds(1));

    assertEquals(List.of("alice leads", "alice Resigned", "alice has stopped", "bob leads"), heard);
  }

  @Test
  void shouldHandOverToTheNamedCandidate() {
    // Reported for another library: leadership cannot be transferred.
    // https://github.com/fabric8io/kubernetes-client/issues/4477
    var first = alice.startCandidacy();
    bob.startCandidacy();
    var carol = new Candidate("carol");
    carol.startCandidacy();

    assertTrue(get(first.resignToAsync("carol")));
    assertEquals(Optional.of("carol"), leader());

    carol.scheduler.kill();
    pass(TTL.multipliedBy(2));
    assertEquals(Optional.of("bob"), leader(), "who waited longer has lost its place");
  }

  @Test
  void shouldKeepLeadingWhenTheNamedSuccessorIsNotWaiting() {
    var first = alice.startCandidacy();

    assertFalse(get(first.resignToAsync("carol")));

    assertTrue(first.term().orElseThrow().isLeader());
    assertEquals(List.of("alice leads"), heard);
  }

  @Test
  void shouldStopCampaigningWhilePausedAndRestartOnResume() {
    var first = alice.startCandidacy();

    get(first.pauseAsync());
    pass(TTL);
    assertInstanceOf(CandidacyState.Paused.class, first.state());
    assertEquals(Optional.empty(), leader());
    assertEquals(Optional.empty(), first.term());

    first.resume();
    pass(Duration.ofSeconds(1));
    assertEquals(List.of("alice leads", "alice Paused", "alice leads"), heard);
  }

  @Test
  void shouldLeaveTheQueueWhenPausedBeforeItIsElected() {
    var first = alice.startCandidacy();
    var second = bob.startCandidacy();

    get(second.pauseAsync());
    get(first.closeAsync());
    pass(TTL);

    assertEquals(List.of("alice leads", "alice Closed"), heard);
    assertEquals(Optional.empty(), leader());
  }

  @Test
  void shouldNotCampaignAgainAfterClose() {
    var first = alice.startCandidacy();

    get(first.closeAsync());
    first.resume();
    get(first.pauseAsync());
    get(first.closeAsync());
    pass(TTL);

    assertInstanceOf(CandidacyState.Closed.class, first.state());
    assertEquals(List.of("alice leads", "alice Closed"), heard);
  }

  @Test
  void shouldCloseWhenTheElectionsClientIsClosed() {
    alice.startCandidacy();
    get(alice.elections.drainAsync(TTL));

    assertEquals(List.of("alice leads", "alice Closed"), heard);
    assertThrows(UnavailableException.class, alice::startCandidacy);
  }

  @Test
  void shouldKeepLeadingWhenDrainIsCalledWithANegativeTimeout() {
    var first = alice.startCandidacy();

    assertThrows(
        InvalidArgumentException.class, () -> alice.elections.drainAsync(Duration.ofMillis(-1)));
    pass(Duration.ofSeconds(1));

    assertTrue(first.term().orElseThrow().isLeader());
  }

  @Test
  void shouldNotifyAThrowingListenerOfEveryTerm() {
    alice.whenRevoked =
        () -> {
          throw new IllegalStateException("the listener's own");
        };
    var first = alice.startCandidacy();

    get(first.resignAsync());
    pass(Duration.ofSeconds(1));
    get(first.resignAsync());
    pass(Duration.ofSeconds(1));

    assertEquals(
        List.of("alice leads", "alice Resigned", "alice leads", "alice Resigned", "alice leads"),
        heard);
  }

  @Test
  void shouldRejectBlockingPauseAndResignCallsFromInsideTheListener() {
    var refused = new ArrayList<IllegalStateException>();
    var first = alice.startCandidacy();
    alice.whenRevoked =
        () -> {
          refused.add(assertThrows(IllegalStateException.class, first::pause));
          refused.add(assertThrows(IllegalStateException.class, first::resign));
          first.close();
        };

    get(first.resignAsync());
    pass(Duration.ofSeconds(1));

    assertEquals(2, refused.size());
    assertInstanceOf(CandidacyState.Closed.class, first.state());
  }

  @Test
  void shouldRetryWhenTheStoreRejectsTheCampaign() {
    // Reported for another library: a candidate silently stops campaigning.
    // https://github.com/apache/curator/issues/536
    get(
        store.createBucketAsync(
            BucketConfig.builder(Elections.BUCKET).ttl(Duration.ofSeconds(2)).build()));
    var first = alice.startCandidacy();
    pass(Duration.ofMinutes(10));

    var hindered = assertInstanceOf(CandidacyState.Hindered.class, first.state());
    assertInstanceOf(InvalidArgumentException.class, hindered.error());
    assertTrue(hindered.failures() > 40, "tried only " + hindered.failures() + " times");
    assertTrue(hindered.failures() < 140, "tried " + hindered.failures() + " times");
    assertEquals(1, candidacies("hindered"));

    get(store.deleteBucketAsync(Elections.BUCKET));
    pass(TTL.multipliedBy(2));

    assertEquals(Optional.of("alice"), leader());
    assertEquals(0, candidacies("hindered"));
    assertEquals(1, candidacies("leading"));
  }

  @Test
  void shouldLeadAgainWhenAnOperatorRemovedTheBucket() {
    // Reported for another library: there is no leader after the servers restart empty.
    // https://github.com/apache/curator/pull/515
    // https://github.com/spring-attic/spring-integration-extensions/issues/259
    alice.startCandidacy();
    bob.startCandidacy();

    get(store.deleteBucketAsync(Elections.BUCKET));
    pass(TTL.multipliedBy(3));

    // As with any eviction, the successor may be elected before the old leader is notified.
    assertEquals(Set.of("alice leads", "alice Lost", "bob leads"), Set.copyOf(heard));
    assertEquals(Optional.of("bob"), leader());
  }

  private double candidacies(String state) {
    return registry.get("holdfast.election.candidacies").tag("state", state).gauge().value();
  }
}
