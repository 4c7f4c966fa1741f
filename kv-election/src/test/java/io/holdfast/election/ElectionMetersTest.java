package io.holdfast.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.support.VirtualTime;
import io.holdfast.testkit.simulation.VirtualScheduler;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.internal.DefaultLongTaskTimer;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ElectionMetersTest {
  private static final Duration TTL = Duration.ofSeconds(10);

  private final VirtualScheduler time = new VirtualScheduler(8);
  private final KeyValueStore store = InMemoryStore.open(time);
  private final SimpleMeterRegistry registry = new HookedRegistry();
  private Runnable whenATermBegins = () -> {};
  private final Elections elections = Elections.on(store, options("metered").meters(registry));
  private final Elections others = Elections.on(store, options("other"));
  private final Election election = elections.election("scheduler");

  /** Runs an action at the moment when a term is recorded. */
  private final class HookedRegistry extends SimpleMeterRegistry {
    @Override
    protected LongTaskTimer newLongTaskTimer(Meter.Id id, DistributionStatisticConfig config) {
      return new DefaultLongTaskTimer(id, clock, getBaseTimeUnit(), config, false) {
        @Override
        public Sample start() {
          if (id.getName().equals("holdfast.election.leading")) {
            whenATermBegins.run();
          }
          return super.start();
        }
      };
    }
  }

  private LocksOptions options(String name) {
    return LocksOptions.on(time.client(name))
        .bucket(Elections.BUCKET)
        .owner(name)
        .leaseTtl(TTL)
        .random(new SplittableRandom(name.hashCode()));
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(time, stage, Duration.ofMinutes(10));
  }

  @Test
  void shouldLeaveNoMetersOfElectionsThatAreNoLongerUsed() {
    var kept = get(election.campaignAsync(Bytes.utf8("m")));
    int ofOne = electionMeters();

    for (int i = 0; i < 100; i++) {
      get(get(elections.election("batch-" + i).campaignAsync(Bytes.EMPTY)).resignAsync());
      get(elections.election("read-" + i).leaderAsync());
    }
    assertEquals(65 * ofOne, electionMeters(), "the last 64 can still be scraped");

    time.advance(Duration.ofMinutes(6));
    assertEquals(ofOne, electionMeters());
    assertEquals(1, leading());

    get(kept.resignAsync());
    time.advance(Duration.ofMinutes(6));
    assertEquals(0, electionMeters());
    get(election.campaignAsync(Bytes.utf8("m")));
    assertEquals(1, campaigns("elected"));
  }

  @Test
  void shouldKeepTheMetersOfAPausedCandidacyUntilItCloses() {
    get(others.election("scheduler").campaignAsync(Bytes.utf8("o")));
    var candidacy = election.runWhileLeader(Bytes.EMPTY, term -> {}, RunPolicy.DEFAULT);
    get(candidacy.pauseAsync());
    time.advance(Duration.ofMinutes(6));
    assertEquals(1, campaigns("withdrawn"));

    get(candidacy.closeAsync());
    get(candidacy.closeAsync());
    time.advance(Duration.ofMinutes(6));
    assertEquals(0, electionMeters());
  }

  @Test
  void shouldKeepTheMetersThatAnotherClientOfTheRegistryUses() {
    var second = Elections.on(store, options("second").meters(registry));
    get(get(election.campaignAsync(Bytes.EMPTY)).resignAsync());
    var term = get(second.election("scheduler").campaignAsync(Bytes.EMPTY));

    time.advance(Duration.ofMinutes(6));
    assertEquals(1, leading());
    assertEquals(2, campaigns("elected"));

    get(term.resignAsync());
    time.advance(Duration.ofMinutes(6));
    assertEquals(0, electionMeters());
  }

  @Test
  void shouldCountTheLostTermsOfManyElections() {
    for (int i = 0; i < 64; i++) {
      get(elections.election("region-" + i).campaignAsync(Bytes.EMPTY));
    }
    get(store.deleteBucketAsync(Elections.BUCKET));
    time.advance(TTL.multipliedBy(2));

    var lost = registry.get("holdfast.election.lost").counters();
    assertEquals(64, lost.stream().mapToDouble(Counter::count).sum());
  }

  @Test
  void shouldShowTheCandidaciesOfAllClientsUntilTheLastCloses() {
    var second = Elections.on(store, options("second").meters(registry));
    get(get(election.campaignAsync(Bytes.EMPTY)).resignAsync());
    var term = get(second.election("scheduler").campaignAsync(Bytes.EMPTY));
    time.advance(Duration.ofMinutes(6));
    assertEquals((double) term.epoch().revision(), epoch());

    election.runWhileLeader(Bytes.EMPTY, its -> {}, RunPolicy.DEFAULT);
    second.election("scheduler").runWhileLeader(Bytes.EMPTY, its -> {}, RunPolicy.DEFAULT);
    time.advance(Duration.ofSeconds(1));
    assertEquals(2, campaigning());

    get(elections.drainAsync(Duration.ZERO));
    elections.close();
    assertEquals(1, campaigning());

    get(second.drainAsync(Duration.ZERO));
    second.close();
    assertNull(registry.find("holdfast.election.candidacies").gauge());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"holdfast.election.", "holdfast.election.leading", "holdfast.election.ca"})
  void shouldKeepTheMetersThatAFilterGivesToSeveralElections(String filtered) {
    MeterFilter ignoring = MeterFilter.ignoreTags("election");
    registry
        .config()
        .meterFilter(
            new MeterFilter() {
              @Override
              public Meter.Id map(Meter.Id id) {
                return id.getName().startsWith(filtered) ? ignoring.map(id) : id;
              }
            });
    get(get(elections.election("batch").campaignAsync(Bytes.EMPTY)).resignAsync());
    var term = get(election.campaignAsync(Bytes.EMPTY));
    var candidacy = election.runWhileLeader(Bytes.EMPTY, its -> {}, RunPolicy.DEFAULT);
    time.advance(Duration.ofMinutes(6));
    assertEquals(1, leading());
    assertEquals(1, campaigning());

    get(candidacy.closeAsync());
    get(term.resignAsync());
    time.advance(Duration.ofMinutes(6));
    assertEquals(
        0, Search.in(registry).name(n -> n.startsWith("holdfast.election.")).meters().size());
  }

  private double campaigning() {
    return registry
        .get("holdfast.election.candidacies")
        .tag("state", "campaigning")
        .gauge()
        .value();
  }

  private int electionMeters() {
    return Search.in(registry).tagKeys("election").meters().size();
  }

  @Test
  void shouldReportZeroBeforeTheFirstCampaignEnds() {
    var _ = election.campaignAsync(Bytes.utf8("m"));

    assertEquals(0, campaigns("elected"));
    assertEquals(0, campaigns("withdrawn"));
    assertEquals(0, leading());
    assertEquals(0, epoch());
    assertEquals(0, lost("unreachable"));
  }

  @Test
  void shouldReportLeadingFromElectionUntilResignation() {
    var other = get(others.election("scheduler").campaignAsync(Bytes.utf8("o")));
    var elected = election.campaignAsync(Bytes.utf8("m"));
    time.advance(Duration.ofSeconds(3));
    get(other.resignAsync());
    var term = get(elected);

    assertEquals(1, campaigns("elected"));
    double waited =
        registry
            .get("holdfast.election.campaign")
            .tag("outcome", "elected")
            .timer()
            .totalTime(TimeUnit.SECONDS);
    assertTrue(waited >= 3 && waited < 4, "campaigned for " + waited + " s");
    assertEquals(1, leading());
    assertEquals((double) term.epoch().revision(), epoch());

    get(term.resignAsync());
    term.close();
    time.advance(Duration.ofMillis(1));
    assertEquals(0, leading());
    assertEquals((double) term.epoch().revision(), epoch(), "the newest term's");
    assertEquals(0, lost("unreachable"));
  }

  @Test
  void shouldCountLossesAndResignationsSeparately() {
    get(election.campaignAsync(Bytes.utf8("m")));

    get(store.deleteBucketAsync(Elections.BUCKET));
    time.advance(TTL.multipliedBy(2));

    assertEquals(0, leading());
    double all = 0;
    for (String reason : new String[] {"expired", "taken_over", "forced", "unreachable"}) {
      all += lost(reason);
    }
    assertEquals(1, all);
  }

  @Test
  void shouldCountWithdrawalsAndClientClosesSeparately() {
    get(others.election("scheduler").campaignAsync(Bytes.utf8("o")));
    var withdrawn = election.campaignAsync(Bytes.utf8("m"));
    time.advance(Duration.ofSeconds(1));
    withdrawn.cancel(false);
    var cut = election.campaignAsync(Bytes.utf8("m"));
    time.advance(Duration.ofSeconds(1));
    get(elections.drainAsync(Duration.ofSeconds(1)));
    time.advance(Duration.ofSeconds(1));

    assertTrue(cut.isCompletedExceptionally());
    assertEquals(1, campaigns("withdrawn"));
    assertEquals(1, campaigns("failed"));
    assertEquals(0, campaigns("elected"));
  }

  @Test
  void shouldElectALeaderEvenIfTheMeterRegistryThrows() {
    whenATermBegins =
        () -> {
          throw new IllegalStateException("planted");
        };

    assertTrue(get(election.campaignAsync(Bytes.utf8("m"))).isLeader());
  }

  @Test
  void shouldNotReportLeadingWhenCancellationRacesWithElection() {
    var campaigns = new ArrayList<CompletableFuture<Leadership>>();
    whenATermBegins = () -> campaigns.forEach(campaign -> campaign.cancel(false));

    campaigns.add(election.campaignAsync(Bytes.utf8("m")));
    time.advance(Duration.ofSeconds(1));

    assertTrue(campaigns.get(0).isCancelled());
    assertEquals(Optional.empty(), get(election.leaderAsync()));
    assertEquals(0, leading());
  }

  @Test
  void shouldRemoveItsGaugesOnClose() {
    get(election.campaignAsync(Bytes.utf8("m")));
    // Closing waits in real time, so the work must already have finished in virtual time.
    get(elections.drainAsync(Duration.ZERO));
    elections.close();

    assertNull(registry.find("holdfast.election.epoch").gauge());
  }

  private long campaigns(String outcome) {
    return registry
        .get("holdfast.election.campaign")
        .tags("election", "scheduler", "outcome", outcome)
        .timer()
        .count();
  }

  private int leading() {
    return registry.get("holdfast.election.leading").longTaskTimer().activeTasks();
  }

  private double epoch() {
    return registry.get("holdfast.election.epoch").tag("election", "scheduler").gauge().value();
  }

  private double lost(String reason) {
    return registry.get("holdfast.election.lost").tag("reason", reason).counter().count();
  }
}
