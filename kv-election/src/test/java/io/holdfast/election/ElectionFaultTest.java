package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedClient;
import io.holdfast.simulation.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests an election under outages, clock jumps, stopped processes and failing tasks. */
@Tag("G31")
class ElectionFaultTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final SimulatedWorld world = SimulatedWorld.of(12);
  private final SplittableRandom random = world.randomForScript();
  private final Instance alice = new Instance("alice");
  private final Instance bob = new Instance("bob");

  private final class Instance implements TermListener {
    final SimulatedClient process;
    final Election election;
    final List<Revocation> revocations = new ArrayList<>();

    Instance(String name) {
      process = world.client(name);
      election =
          Elections.on(
                  process.store(),
                  LocksOptions.on(process.scheduler())
                      .bucket(Elections.BUCKET)
                      .owner(name)
                      .leaseTtl(TTL)
                      .random(random))
              .election("office");
    }

    Candidacy startCandidacy() {
      var candidacy = election.startCandidacy(Bytes.EMPTY, this);
      pass(Duration.ofSeconds(1));
      return candidacy;
    }

    @Override
    public void onElected(Leadership term) {}

    @Override
    public void onRevoked(Leadership term, Revocation reason) {
      revocations.add(reason);
    }
  }

  private void pass(Duration span) {
    world.time().advance(span);
  }

  private static boolean leads(Candidacy candidacy) {
    return candidacy.term().filter(Leadership::isLeader).isPresent();
  }

  @Test
  void shouldNotHaveTwoLeadersAfterReconnecting() {
    // Reported for another library: two leaders exist after a reconnect or partition.
    // https://github.com/apache/curator/issues/1211
    // https://github.com/jgroups-extras/jgroups-raft/issues/79
    var first = alice.startCandidacy();
    var second = bob.startCandidacy();
    for (int cut = 0; cut < 10; cut++) {
      alice.process.disconnect();
      pass(TTL.multipliedBy(cut % 3).plusSeconds(1));
      bob.process.disconnect();
      pass(TTL.multipliedBy(2));
      assertFalse(leads(first) || leads(second), "leads though nobody can know");

      alice.process.reconnect();
      bob.process.reconnect();
      pass(TTL.multipliedBy(3));
      assertTrue(leads(first) ^ leads(second), "one of them is to lead");
    }
  }

  @Test
  void shouldNotHaveTwoLeadersWhenAWallClockJumps() {
    // Reported for another library: two leaders exist after a clock change.
    // https://github.com/kubernetes/kubernetes/issues/125761
    var first = alice.startCandidacy();
    var second = bob.startCandidacy();
    for (int hours : new int[] {5, -5, 0}) {
      alice.process.scheduler().wallError(Duration.ofHours(hours));
      for (int look = 0; look < 10; look++) {
        pass(Duration.ofSeconds(3));
        assertFalse(leads(first) && leads(second));
      }
      assertTrue(leads(first) || leads(second));
    }
  }

  /** The process is still the leader, but briefly cannot confirm it. */
  @ParameterizedTest
  @EnumSource
  void shouldRestartTheLeaderTaskAfterAWallClockJumpRevokesLeadership(RunPolicy.Then whenReturned) {
    var runs = new ArrayList<Leadership>();
    alice.election.runWhileLeader(
        Bytes.EMPTY,
        term -> {
          runs.add(term);
          alice.process.scheduler().wallError(Duration.ofHours(runs.size()));
          assertFalse(term.isLeader(), "a task that asks this would go on");
        },
        RunPolicy.DEFAULT.whenReturned(whenReturned));

    pass(Duration.ofMinutes(10));

    assertTrue(runs.size() > 1, "the office is held, and nobody works");
  }

  @Test
  void shouldNotWaitAFullLeaseForALeaderThatDiedLongBefore() {
    // Reported for another library: startup waits a full lease for a long-dead leader.
    // https://github.com/kubernetes/client-go/issues/448
    alice.startCandidacy();
    alice.process.scheduler().kill();
    pass(Duration.ofSeconds(8));

    var second = bob.startCandidacy();
    pass(Duration.ofMillis(1500));

    assertTrue(leads(second));
  }

  @Test
  void shouldNotEndATermBecauseTheStoreIsSlow() {
    // Reported for another library: a slow store restarts all leaders.
    // https://github.com/kubernetes/kubernetes/issues/65966
    var first = alice.startCandidacy();
    var term = first.term().orElseThrow();

    alice.process.disconnect();
    // The last renewal before the deadline is sent after seven seconds.
    pass(Duration.ofMillis(6500));
    assertInstanceOf(HoldState.AtRisk.class, term.state());
    alice.process.reconnect();
    pass(TTL);

    assertInstanceOf(HoldState.Held.class, term.state());
    assertEquals(List.of(), alice.revocations);
  }

  @Test
  void shouldBackOffAndYieldLeadershipWhenTheTaskKeepsFailing() {
    // Reported for another library: a failing instance keeps winning.
    // https://github.com/apache/druid/pull/4699
    var tries = new ArrayList<Leadership>();
    alice.election.runWhileLeader(
        Bytes.EMPTY,
        term -> {
          tries.add(term);
          throw new IllegalStateException("cannot work");
        });
    pass(Duration.ofMinutes(10));
    assertTrue(tries.size() > 40 && tries.size() < 140, "tried " + tries.size() + " times");

    var second = bob.startCandidacy();
    pass(TTL.multipliedBy(2));

    assertTrue(leads(second));
  }

  @Test
  void shouldReportThatACandidateIsWaitingForAnUnreachableStore() {
    alice.startCandidacy();
    var second = bob.startCandidacy();
    assertInstanceOf(CandidacyState.Campaigning.class, second.state());

    bob.process.disconnect();
    pass(TTL);
    assertInstanceOf(CandidacyState.Hindered.class, second.state());

    bob.process.reconnect();
    pass(TTL);
    assertInstanceOf(CandidacyState.Campaigning.class, second.state());
  }

  @Test
  void shouldElectALeaderAfterALongStoreOutage() {
    var first = alice.startCandidacy();
    var second = bob.startCandidacy();

    // Without latency, clients would retry forever while virtual time stands still.
    world.faults(FaultPlan.HARSH.withoutLosses());
    world.server().restart(Duration.ofMinutes(10));
    pass(Duration.ofMinutes(10));
    assertEquals(1, alice.revocations.size());
    pass(TTL.multipliedBy(2));

    assertTrue(leads(first) ^ leads(second));
  }

  @Test
  void shouldDetectLostLeadershipBeforeAnyCallbackRuns() {
    // Reported for another library: a lost event leaves an instance leading.
    // https://github.com/spring-cloud/spring-cloud-kubernetes/issues/1955
    var term = alice.startCandidacy().term().orElseThrow();

    alice.process.scheduler().pause();
    pass(TTL.multipliedBy(2));

    assertEquals(List.of(), alice.revocations);
    assertFalse(term.isLeader(), "asked, it has to know by itself");
  }
}
