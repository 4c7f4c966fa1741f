package io.holdfast.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.election.CandidacyState;
import io.holdfast.election.Elections;
import io.holdfast.election.Leadership;
import io.holdfast.election.Revocation;
import io.holdfast.election.TermListener;
import io.holdfast.election.internal.TermHandler;
import io.holdfast.election.internal.TermLoop;
import io.holdfast.election.internal.partition.PartitionClient;
import io.holdfast.election.internal.partition.PartitionKeys;
import io.holdfast.election.internal.partition.Worker;
import io.holdfast.election.internal.partition.WorkerSpec;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.Group;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HolderObserver;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.simulation.FailingScheduler;
import io.holdfast.simulation.FailingScheduler.SimulatedError;
import io.holdfast.simulation.FaultPlan;
import io.holdfast.simulation.SimulatedWorld;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every recipe works again, and reports the truth, after errors in random tasks of its process. */
@Tag("G29")
@Tag("G31")
@Tag("extended")
class ClientErrorSimulationTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(10, 30));
  private static final long FIRST_SEED = Long.getLong("holdfast.seed", Seeds.OFFSET);
  private static final Duration LONGEST_SHORTAGE = Duration.ofSeconds(15);

  /** Covers the longest remedy, which is to wait for a reply that an error has swallowed. */
  private static final Duration RECOVERY = Duration.ofSeconds(100);

  private static final Duration WAIT = Duration.ofSeconds(30);

  /** A process that suffers errors, and a healthy one. */
  private static final class World {
    final SimulatedWorld simulation;
    final RandomGenerator random;
    final FailingScheduler scheduler;
    final KeyValueStore store;
    final LocksOptions options;
    final KeyValueStore healthyStore;
    final LocksOptions healthy;

    World(long seed) {
      simulation = SimulatedWorld.of(seed);
      simulation.faults(FaultPlan.HARSH.withoutLosses());
      random = simulation.randomForScript();
      var victim = simulation.client("victim");
      var other = simulation.client("healthy");
      scheduler = new FailingScheduler(victim.scheduler());
      store = victim.store();
      options = LocksOptions.on(scheduler).owner("victim").random(random);
      healthyStore = other.store();
      healthy = LocksOptions.on(other.scheduler()).owner("healthy").random(random);
    }

    <T> T get(CompletionStage<T> stage) {
      return VirtualTime.await(simulation.time(), stage, RECOVERY);
    }

    void pass(Duration time) {
      simulation.time().advance(time);
    }

    /** Runs a step of the application at a random time of the shortage. */
    void meanwhile(Runnable step) {
      after(Duration.ofNanos(random.nextLong(LONGEST_SHORTAGE.toNanos())), step);
    }

    void callMeanwhile(Supplier<CompletionStage<?>> call) {
      meanwhile(() -> {
        var _ = call.get();
      });
    }

    void after(Duration delay, Runnable step) {
      simulation
          .time()
          .schedule(
              delay,
              () -> {
                try {
                  step.run();
                } catch (SimulatedError expected) {
                  // The application's own request fails.
                }
              });
    }

    void sufferAndRecover() {
      scheduler.failAtRandom(random, LONGEST_SHORTAGE);
      pass(LONGEST_SHORTAGE.plus(RECOVERY));
    }
  }

  private static void simulate(Consumer<World> scenario) {
    int errors = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      var world = new World(seed);
      try {
        scenario.accept(world);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dholdfast.seed=" + seed + ": " + e, e);
      }
      errors += world.scheduler.errors();
    }
    assertTrue(errors >= SEEDS, "only " + errors + " errors were thrown");
  }

  @Test
  void shouldCompleteEveryCallAndLeakNoLockAfterClientErrors() {
    simulate(world -> {
      Locks locks = Locks.on(world.store, world.options);
      var calls = new ArrayList<CompletableFuture<?>>();
      for (int i = 0; i < 20; i++) {
        world.meanwhile(() -> useBriefly(world, calls, () -> locks.mutex("m").acquireAsync(WAIT)));
        world.meanwhile(
            () -> useBriefly(world, calls, () -> locks.semaphore("s", 1).acquireAsync(WAIT)));
        world.meanwhile(() -> calls.add(locks.statusAsync("m")));
      }

      world.sufferAndRecover();

      assertTrue(calls.stream().allMatch(CompletableFuture::isDone), "a call never ended");
      for (Locks client : List.of(Locks.on(world.healthyStore, world.healthy), locks)) {
        world.get(world.get(client.mutex("m").acquireAsync(WAIT)).releaseAsync());
        world.get(world.get(client.semaphore("s", 1).acquireAsync(WAIT)).releaseAsync());
      }
    });
  }

  @Test
  void shouldRebalancePartitionsEvenlyAfterClientErrors() {
    simulate(world -> {
      Worker victim = idleWorker(world.store, world.options, "victim");
      world.pass(Duration.ofSeconds(5));
      var other = new AtomicReference<Worker>();
      world.meanwhile(() -> other.set(idleWorker(world.healthyStore, world.healthy, "other")));

      world.sufferAndRecover();

      assertEquals(List.of(2, 2), List.of(victim.owned().size(), other.get().owned().size()));
      world.get(victim.closeAsync());
      world.pass(Duration.ofSeconds(5));
      assertEquals(4, other.get().owned().size());
    });
  }

  private static Worker idleWorker(KeyValueStore store, LocksOptions options, String id) {
    var idle =
        new TermHandler() {
          @Override
          public void elected(TermLoop loop, Leadership term) {}

          @Override
          public void revoked(Leadership term, Revocation reason, Runnable afterwards) {
            afterwards.run();
          }

          @Override
          public boolean isWorker() {
            return false;
          }
        };
    var spec =
        new WorkerSpec(
            id,
            Duration.ZERO,
            Bytes.EMPTY,
            Set.of("a", "b", "c", "d"),
            partition -> idle,
            List::of);
    Worker worker =
        new PartitionClient(store, options, () -> {}).newWorker(PartitionKeys.of("set"), spec);
    worker.start();
    return worker;
  }

  private static void useBriefly(
      World world,
      List<CompletableFuture<?>> calls,
      Supplier<CompletableFuture<? extends Hold>> acquire) {
    calls.add(
        acquire
            .get()
            .thenAccept(
                held -> world.after(Duration.ofMillis(300), () -> calls.add(held.releaseAsync()))));
  }

  @Test
  void shouldReportLockOwnershipCorrectlyAfterClientErrors() {
    simulate(world -> {
      Locks locks = Locks.on(world.store, world.options);
      Hold held = world.get(locks.mutex("m").acquireAsync(WAIT));
      var losses = new AtomicInteger();
      held.onLost(reason -> losses.incrementAndGet());
      var holder = new AtomicReference<>("");
      locks.observe(
          "m",
          new HolderObserver() {
            @Override
            public void onHolder(LockStatus.Holder now) {
              holder.set(now.owner());
            }

            @Override
            public void onFree() {
              holder.set("");
            }
          });
      var rival = Locks.on(world.healthyStore, world.healthy).mutex("m");
      var next = rival.acquireAsync(Duration.ofHours(1));
      world.pass(Duration.ofSeconds(1));

      world.sufferAndRecover();

      assertEquals(!held.held(), next.isDone());
      assertEquals(held.held() ? 0 : 1, losses.get());
      assertEquals(held.held() ? "victim" : "healthy", holder.get());
    });
  }

  @Test
  void shouldStopADeposedLeaderAndCampaignAgain() {
    simulate(world -> {
      var working = new AtomicBoolean();
      var candidacy =
          Elections.on(world.store, world.options)
              .election("e")
              .startCandidacy(Bytes.EMPTY, new Work(working));
      world.pass(Duration.ofSeconds(1));
      var rival =
          Elections.on(world.healthyStore, world.healthy)
              .election("e")
              .startCandidacy(Bytes.EMPTY, new Work(new AtomicBoolean()));
      if (world.random.nextBoolean()) {
        world.callMeanwhile(candidacy::resignAsync);
        world.callMeanwhile(rival::resignAsync);
      }

      world.sufferAndRecover();

      assertEquals(rival.term().isEmpty(), working.get());
      assertEquals(working.get(), candidacy.state() instanceof CandidacyState.Leading);
      world.get(rival.closeAsync());
      world.pass(WAIT);
      assertTrue(working.get(), "it does not lead again");
    });
  }

  private record Work(AtomicBoolean working) implements TermListener {
    @Override
    public void onElected(Leadership term) {
      working.set(true);
    }

    @Override
    public void onRevoked(Leadership term, Revocation reason) {
      working.set(false);
    }
  }

  @Test
  void shouldRestoreGroupMembershipAndObserversAfterClientErrors() {
    simulate(world -> {
      Group group = Leases.on(world.store, world.options).group("g");
      Group healthy = Leases.on(world.healthyStore, world.healthy).group("g");
      var known = new HashSet<Group.Member>();
      group.observe(new Roster(known));
      var own = world.get(group.joinAsync(Bytes.EMPTY));
      var leaving = world.get(healthy.joinAsync(Bytes.EMPTY));
      world.callMeanwhile(leaving::leaveAsync);
      world.callMeanwhile(() -> healthy.joinAsync(Bytes.EMPTY));

      world.sufferAndRecover();

      var members = Set.copyOf(world.get(healthy.membersAsync()));
      assertTrue(members.contains(own.member()), "it has not rejoined");
      assertEquals(members, known);
    });
  }

  private record Roster(Set<Group.Member> members) implements Group.Observer {
    @Override
    public void onJoin(Group.Member member) {
      members.add(member);
    }

    @Override
    public void onLeave(Group.Member member) {
      members.remove(member);
    }
  }

  @Test
  void shouldDeliverTheLatestConfigurationAfterClientErrors() {
    simulate(world -> {
      var bucket = world.get(world.healthyStore.createBucketAsync(BucketConfig.of("c")));
      var view =
          ConfigView.on(world.get(world.store.bucketAsync("c")), ConfigOptions.on(world.scheduler));
      var value = view.value("n", 0);
      var notified = new AtomicInteger();
      view.onChange("n", diff -> notified.set(value.get()));
      world.get(view.readyAsync(WAIT));
      var written = new AtomicInteger();
      Supplier<CompletionStage<?>> write =
          () ->
              bucket.putAsync(
                  "n", Bytes.utf8("" + written.incrementAndGet()), WriteOptions.DEFAULT);
      for (int i = 0; i < 20; i++) {
        world.callMeanwhile(write);
      }

      world.sufferAndRecover();

      assertEquals(written.get(), value.get());
      assertEquals(ConfigView.State.CURRENT, view.state());
      assertTrue(view.age().orElseThrow().compareTo(WAIT) < 0, "it has stopped checking");
      world.get(write.get());
      world.pass(Duration.ofSeconds(1));
      assertEquals(written.get(), notified.get());
    });
  }

  @Test
  void shouldContinueRunningJobs() {
    simulate(world -> {
      var runs = new AtomicInteger();
      Jobs.on(world.store, world.options)
          .start(Job.every("j", Duration.ofSeconds(2), run -> runs.incrementAndGet()));
      world.pass(Duration.ofSeconds(3));

      world.sufferAndRecover();

      runs.set(0);
      world.pass(Duration.ofSeconds(5));
      assertTrue(runs.get() > 0, "the job has stopped");
    });
  }
}
