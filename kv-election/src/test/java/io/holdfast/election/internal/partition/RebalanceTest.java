package io.holdfast.election.internal.partition;

import static io.holdfast.election.internal.partition.VirtualWorker.SET;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Partitions;
import io.holdfast.election.internal.partition.PartitionReport.State;
import io.holdfast.election.internal.partition.Trouble.Cause;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.locks.LocksOptions;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.VirtualTime;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how partitions move when workers join, leave and crash, in virtual time. */
@Tag("G50")
class RebalanceTest {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Set<String> TENANTS = tenants(64);

  private final SimulatedWorld world = SimulatedWorld.of(49);
  private final SplittableRandom random = new SplittableRandom(49);
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final KeyValueStore operator = world.client("operator").store();
  private final List<VirtualWorker> workers = new ArrayList<>();
  private final List<String> starts = new ArrayList<>();
  private int processes;

  private static Set<String> tenants(int count) {
    return IntStream.range(0, count).mapToObj(i -> "tenant é." + i).collect(Collectors.toSet());
  }

  private VirtualWorker start(String id, Duration restartDelay, Set<String> known) {
    var process = world.client("process-" + ++processes);
    var options = LocksOptions.on(process.scheduler()).owner(process.name()).random(random.split());
    var worker =
        new VirtualWorker(
            process,
            processes == 1 ? options.meters(meters) : options,
            id,
            restartDelay,
            known,
            (partition, term) -> starts.add(partition));
    workers.add(worker);
    return worker;
  }

  private VirtualWorker start(String id) {
    return start(id, Duration.ZERO, TENANTS);
  }

  private void startThree(Duration restartDelay) {
    List.of("a", "b", "c").forEach(id -> start(id, restartDelay, TENANTS));
    pass(TTL);
    starts.clear();
  }

  private void stop(VirtualWorker worker) {
    workers.remove(worker);
    assertTrue(get(worker.client.drainAsync(TTL)));
  }

  private void kill(VirtualWorker worker) {
    workers.remove(worker);
    worker.process.scheduler().kill();
  }

  private void pass(Duration time) {
    world.time().advance(time);
  }

  private <T> T get(CompletionStage<T> stage) {
    return VirtualTime.await(world.time(), stage, Duration.ofMinutes(1));
  }

  private List<Integer> shares() {
    return workers.stream().map(worker -> worker.working.size()).sorted().toList();
  }

  private Bucket bucket() {
    return get(operator.bucketAsync(Partitions.BUCKET));
  }

  private PartitionReport report() {
    var entries =
        get(bucket().entriesAsync(PartitionReport.FILTERS.toArray(String[]::new))).items();
    return PartitionReport.of(Partitions.BUCKET, entries, world.time().clock().wallTime()).get(0);
  }

  private Map<String, Cause> troubles() {
    return report().partitions().stream()
        .filter(row -> row.trouble() != null)
        .collect(Collectors.toMap(PartitionReport.Row::name, row -> row.trouble().cause()));
  }

  /** The clock of a user's test runs at first, and then stands still while timers are due. */
  @Test
  void shouldAdmitAWorkerThatJoinedWhileTheClockWasRunning() {
    var process = world.client("process");
    var clock = new RunningClock(process.scheduler());
    var worker =
        new VirtualWorker(
            process, LocksOptions.on(clock), "a", Duration.ZERO, TENANTS, (partition, term) -> {});
    pass(SECOND);
    clock.running = false;

    var steps = new AtomicInteger();
    world.time().runUntil(() -> steps.incrementAndGet() > 100_000, TTL);

    assertEquals(TENANTS, worker.working.keySet());
  }

  /** Lets time pass between any two readings while it is running. */
  private final class RunningClock implements Scheduler, Clock {
    private final Scheduler target;
    boolean running = true;

    RunningClock(Scheduler target) {
      this.target = target;
    }

    @Override
    public long nanos() {
      if (running) {
        world.time().skip(Duration.ofNanos(1000));
      }
      return target.clock().nanos();
    }

    @Override
    public Instant wallTime() {
      return target.clock().wallTime();
    }

    @Override
    public Clock clock() {
      return this;
    }

    @Override
    public void execute(Runnable task) {
      target.execute(task);
    }

    @Override
    public Cancellation schedule(Duration delay, Runnable task) {
      return target.schedule(delay, task);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 7, 8, 9, 10, 13})
  void shouldKeepEveryPartitionRunningDespiteAWorkerInACrashLoop(int periodSeconds) {
    startThree(Duration.ZERO);

    for (int i = 0; i < 10; i++) {
      var doomed = start("doomed-" + i);
      pass(Duration.ofSeconds(2));
      kill(doomed);
      pass(Duration.ofSeconds(periodSeconds - 2));
      assertEquals(64, workers.stream().mapToInt(worker -> worker.working.size()).sum());
    }
    pass(TTL.multipliedBy(2));

    assertEquals(List.of(21, 21, 22), shares());
    assertEquals(64, report().in(State.OWNED).size());
    assertTrue(starts.size() < 16, "fewer moves than one share: " + starts);
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 8, 11})
  void shouldStopFeedingAWorkerThatCrashesAfterTakingItsShare(int periodSeconds) {
    startThree(Duration.ZERO);

    for (int i = 0; i < 15; i++) {
      var doomed = start("doomed-" + i);
      pass(Duration.ofSeconds(5));
      kill(doomed);
      pass(Duration.ofSeconds(periodSeconds - 5));
    }
    assertEquals(64, workers.stream().mapToInt(worker -> worker.working.size()).sum());

    start("repaired");
    pass(Duration.ofMinutes(5));
    assertEquals(List.of(16, 16, 16, 16), shares());
  }

  @Test
  void shouldCountTheRestartDelayFromTheStopOfTheLastWorkers() {
    Duration delay = Duration.ofSeconds(60);
    startThree(delay);
    workers.forEach(worker -> worker.worker.closeAsync().isDone());
    workers.clear();
    pass(Duration.ofSeconds(40));
    assertEquals(64, report().in(State.RESERVED).size());

    start("a", delay, TENANTS);
    start("b", delay, TENANTS);
    pass(TTL);
    assertEquals(Set.copyOf(report().in(State.RESERVED)), troubles().keySet());
    assertEquals(Set.of(Cause.STALLED), Set.copyOf(troubles().values()));
    pass(TTL.plus(SECOND));

    assertEquals(List.of(32, 32), shares());
  }

  @Test
  void shouldAssignEachPartitionOnlyOnceWhenWorkersStartTogether() {
    for (String id : List.of("a", "b", "c", "d", "e")) {
      start(id);
      pass(SECOND);
    }
    pass(TTL);

    assertEquals(List.of(12, 13, 13, 13, 13), shares());
    assertEquals(64, starts.size());
  }

  @Test
  void shouldMoveOnlyTheShareOfAWorkerThatJoins() {
    startThree(Duration.ZERO);

    var fourth = start("d");
    pass(TTL);

    assertEquals(List.of(16, 16, 16, 16), shares());
    assertEquals(List.copyOf(fourth.worker.owned()), starts.stream().sorted().toList());
  }

  @Test
  void shouldReassignPartitionsWithinASecondAfterAWorkerStops() {
    startThree(Duration.ZERO);

    for (var expected : List.of(List.of(32, 32), List.of(64))) {
      int share = workers.get(0).working.size();
      starts.clear();
      stop(workers.get(0));
      pass(SECOND);

      assertEquals(expected, shares());
      assertEquals(share, starts.size());
    }
  }

  @Test
  void shouldMoveOnlyTheShareOfAWorkerThatCrashes() {
    startThree(Duration.ZERO);
    int share = workers.get(0).working.size();

    kill(workers.get(0));
    pass(TTL.plus(SECOND));

    assertEquals(List.of(32, 32), shares());
    assertEquals(share, starts.size());
  }

  @Test
  void shouldDelayOnlyThePartitionOfATaskThatDoesNotReturn() {
    startThree(Duration.ZERO);
    var slow = workers.remove(0);
    String stuck = slow.worker.owned().iterator().next();
    slow.stopTime = partition -> partition.equals(stuck) ? Duration.ofMinutes(5) : Duration.ZERO;

    var closed = slow.worker.closeAsync();
    pass(Duration.ofMinutes(4));
    assertEquals(List.of(31, 32), shares());
    assertEquals(Set.of(stuck), slow.worker.owned());
    assertEquals(List.of(stuck), report().in(State.MOVING));
    assertEquals(Map.of(stuck, Cause.STUCK), troubles());
    assertFalse(closed.isDone());

    pass(Duration.ofMinutes(1).plus(SECOND));
    assertEquals(List.of(32, 32), shares());
    assertTrue(closed.isDone());
  }

  @Test
  void shouldMoveNoPartitionsInARollingRestartOfWorkersWithStableIds() {
    Duration delay = Duration.ofSeconds(30);
    startThree(delay);

    for (var worker : List.copyOf(workers)) {
      var before = worker.worker.owned();
      starts.clear();
      stop(worker);
      pass(Duration.ofSeconds(20));
      assertEquals(List.copyOf(before), report().in(State.RESERVED));
      var again = start(worker.worker.id(), delay, TENANTS);
      pass(SECOND);

      assertEquals(before, again.worker.owned());
      assertEquals(before.size(), starts.size());
    }
  }

  @Test
  void shouldReturnReservedPartitionsAfterAnExtraWorkerHasComeAndGone() {
    Duration delay = Duration.ofSeconds(60);
    startThree(delay);
    var extra = start("extra");
    pass(TTL.multipliedBy(2));
    stop(extra);
    pass(TTL);

    for (var worker : List.copyOf(workers)) {
      var before = worker.worker.owned();
      stop(worker);
      pass(SECOND);
      var again = start(worker.worker.id(), delay, TENANTS);
      pass(TTL);
      assertEquals(before, again.worker.owned());
    }
  }

  @Test
  void shouldReturnPartitionsToACrashedWorkerThatRestartsWithTheSameId() {
    startThree(TTL);
    var before = workers.get(1).worker.owned();

    kill(workers.get(1));
    var again = start("b", TTL, TENANTS);
    pass(TTL.multipliedBy(4));

    assertEquals(before, again.worker.owned());
    assertEquals(before.size(), starts.size());
  }

  @Test
  void shouldReassignAStoppedWorkersPartitionsOnTimeWhileOthersRestart() {
    Duration delay = Duration.ofSeconds(30);
    startThree(delay);
    stop(workers.get(2));
    pass(Duration.ofSeconds(5));

    for (var worker : List.copyOf(workers)) {
      stop(worker);
      start(worker.worker.id(), delay, TENANTS);
      pass(Duration.ofSeconds(10));
    }
    pass(Duration.ofSeconds(7));

    assertEquals(List.of(32, 32), shares());
  }

  @Test
  void shouldAssignEachPartitionOnlyOnceAfterAllWorkersAreReplaced() {
    startThree(Duration.ZERO);
    List.copyOf(workers).forEach(this::kill);
    pass(TTL.multipliedBy(2));
    assertEquals(64, report().in(State.UNOWNED).size());
    assertFalse(report().hasWorker());

    for (String id : List.of("x", "y")) {
      start(id);
      pass(SECOND);
    }
    pass(TTL);

    assertEquals(List.of(32, 32), shares());
    assertEquals(64, starts.size());
    assertEquals(64, report().in(State.OWNED).size());
  }

  @Test
  void shouldAssignAWorkerOnlyThePartitionsThatItDeclares() {
    var old = start("old", Duration.ZERO, tenants(4));
    var current = start("new", Duration.ZERO, tenants(20));
    pass(TTL);

    assertEquals(tenants(4), old.worker.owned());
    assertEquals(16, current.worker.owned().size());
  }

  @Test
  void shouldMoveNoExistingPartitionWhenWorkersAddNewOnesInTurn() {
    startThree(Duration.ZERO);

    for (var worker : workers) {
      worker.worker.update(tenants(99));
      pass(SECOND);
    }

    assertEquals(List.of(33, 33, 33), shares());
    assertEquals(35, starts.size());
  }

  @Test
  void shouldStopAPartitionOnlyAfterEveryWorkerRemovesIt() {
    startThree(Duration.ZERO);
    String tenant = workers.get(0).worker.owned().iterator().next();

    workers.get(0).worker.remove(tenant);
    pass(TTL);
    assertTrue(get(workers.get(0).client.ownerAsync(SET, tenant)).isPresent());
    assertFalse(workers.get(0).worker.owned().contains(tenant));

    workers.forEach(worker -> worker.worker.remove(tenant));
    pass(SECOND);
    assertEquals(List.of(21, 21, 21), shares());
    assertEquals(63, report().partitions().size());
  }

  @Test
  void shouldReportPartitionOwnersToANonWorkerProcess() {
    var process = world.client("reader");
    var reader = Partitions.on(process.store(), LocksOptions.on(process.scheduler()));
    assertEquals(Set.of(), get(reader.ownersAsync(SET)).keySet());
    startThree(Duration.ZERO);

    var owners = get(reader.ownersAsync(SET));

    assertEquals(TENANTS, new HashSet<>(owners.keySet()));
    for (var worker : workers) {
      worker.working.forEach((partition, term) ->
          assertEquals(
              new Partitions.Owner(worker.worker.id(), worker.process.name(), term.epoch()),
              owners.get(partition)));
    }
    assertEquals(Set.of(), get(reader.ownersAsync("tenant")).keySet());
  }

  @Test
  void shouldRecoverFromADeletedBucketAndACorruptAssignment() {
    startThree(Duration.ZERO);

    get(operator.deleteBucketAsync(Partitions.BUCKET));
    pass(TTL.multipliedBy(3));
    assertEquals(List.of(21, 21, 22), shares());

    get(bucket().putAsync("plan.tenants.a", Bytes.utf8("not a share")));
    get(bucket().deleteAsync("plan.tenants.b"));
    pass(TTL);
    assertEquals(List.of(21, 21, 22), shares());
  }

  @Test
  void shouldKeepTheIdleWriteRateIndependentOfThePartitionCount() {
    startThree(Duration.ZERO);
    var commands = new AtomicInteger();
    world.server().observe((header, command, outcome, after) -> commands.incrementAndGet());
    pass(Duration.ofMinutes(1));
    commands.set(0);
    pass(Duration.ofMinutes(1));
    int few = commands.get();

    workers.forEach(worker -> worker.worker.update(tenants(1500)));
    pass(Duration.ofMinutes(1));
    commands.set(0);
    pass(Duration.ofMinutes(1));

    assertEquals(List.of(500, 500, 500), shares());
    assertEquals(few, commands.get(), few / 5.0);
  }

  @Test
  void shouldRemoveTheMetersOfASetSomeTimeAfterItsLastWorker() {
    startThree(Duration.ZERO);
    pass(Duration.ofMinutes(6));
    assertEquals(5, Search.in(meters).tag("set", SET).meters().size());

    for (VirtualWorker each : workers) {
      var _ = each.worker.closeAsync();
    }
    pass(Duration.ofMinutes(1));
    assertEquals(5, Search.in(meters).tag("set", SET).meters().size(), "can still be scraped");
    pass(Duration.ofMinutes(5));
    assertEquals(0, Search.in(meters).tag("set", SET).meters().size());
  }

  @Test
  void shouldCountOwnershipsAndLosses() {
    startThree(Duration.ZERO);
    int share = workers.get(0).working.size();
    assertEquals(share, meters.get("holdfast.partitions.owned").tag("set", SET).gauge().value());

    workers.get(0).process.disconnect();
    pass(TTL);

    assertEquals(0, meters.get("holdfast.partitions.owned").gauge().value());
    assertEquals(share, meters.get("holdfast.partitions.assigned").gauge().value());
    assertEquals(share, meters.get("holdfast.partitions.acquired").counter().count());
    assertEquals(share, meters.get("holdfast.partitions.lost").counter().count());
  }
}
