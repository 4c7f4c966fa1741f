package io.holdfast.locks;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.simulation.support.ForwardingScheduler;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Generates calls that time out, are cancelled or interrupted, or wait indefinitely, while clients
 * close. Whenever the calls stop, each must end, and nothing of them may remain. Patient callers
 * must keep their turn while others overload the lock.
 */
@Tag("G30")
@Tag("extended")
class WaitingCallersTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(50, 2_000));
  private static final Duration FOREVER = Duration.ofDays(36_500);
  private static final Duration FIRST_REPLY = ofSeconds(3);
  private static final Duration TICKET_REMOVAL = Duration.ofMillis(100);
  private static final int ACQUIRE_WINDOW = 16;

  /** The client's supervision, and the renewal and the deadline of its lease. */
  private static final int IDLE_TIMERS = 3;

  /** The room of a lock, of which each hold takes a share. */
  private static final int ROOM = 6_000;

  record Way(int share, BiFunction<Locks, Duration, CompletableFuture<?>> acquire) {
    static Way of(int share, Function<Locks, Acquirable> lock) {
      return new Way(share, (locks, timeout) -> lock.apply(locks).acquireAsync(timeout));
    }
  }

  /** A lock, and the ways to request it. */
  enum Kind {
    MUTEX,
    SEMAPHORE,
    READ_WRITE,
    PREFERRING_WRITERS;

    List<Way> ways() {
      return switch (this) {
        case MUTEX ->
            List.of(
                new Way(ROOM, (locks, timeout) -> locks.mutex("a").acquireAsync(timeout)),
                new Way(ROOM, (locks, timeout) -> locks.multiLock("a", "b").acquireAsync(timeout)),
                new Way(
                    ROOM,
                    (locks, timeout) ->
                        locks.mutex("a").withValue(Bytes.utf8("v")).acquireAsync(timeout)));
        case SEMAPHORE ->
            List.of(
                Way.of(ROOM / 3, locks -> locks.semaphore("a", 3)),
                Way.of(2 * ROOM / 3, locks -> locks.semaphore("a", 3).permits(2)));
        case READ_WRITE, PREFERRING_WRITERS ->
            List.of(
                Way.of(ROOM, locks -> readWrite(locks).writeLock()),
                Way.of(1, locks -> readWrite(locks).readLock()));
      };
    }

    private ReadWriteLock readWrite(Locks locks) {
      var fair = locks.readWriteLock("a");
      return this == READ_WRITE ? fair : fair.preferringWriters();
    }

    void block(Locks locks) throws InterruptedException {
      switch (this) {
        case MUTEX -> locks.mutex("a").acquire(FOREVER);
        case SEMAPHORE -> locks.semaphore("a", 3).acquire(FOREVER);
        case READ_WRITE, PREFERRING_WRITERS -> readWrite(locks).writeLock().acquire(FOREVER);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldEndEveryCallAndLeaveNothingBehind(Kind kind) {
    forEachSeed(kind, SEEDS, Run::play);
  }

  @ParameterizedTest
  @EnumSource(names = {"MUTEX", "SEMAPHORE", "READ_WRITE"})
  void shouldServePatientCallersInTurnWhileOthersOverloadTheLock(Kind kind) {
    forEachSeed(kind, SEEDS / 5, Run::playOverload);
  }

  private static void forEachSeed(Kind kind, int seeds, Consumer<Run> play) {
    for (int seed = Seeds.OFFSET + 1; seed <= Seeds.OFFSET + seeds; seed++) {
      try {
        play.accept(new Run(kind, seed));
      } catch (AssertionError e) {
        throw new AssertionError(kind + ", seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private static final class Run {
    private final Kind kind;
    private final LockWorld world;
    private final SplittableRandom random;
    private final Duration roundTrip;
    private final List<Client> clients = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private int unfinished;
    private int grants;
    private FencingToken lastToken;

    Run(Kind kind, int seed) {
      this.kind = kind;
      this.world = new LockWorld(seed);
      this.random = new SplittableRandom(seed);
      this.roundTrip = pick(List.of(ofMillis(2), ofMillis(10), ofMillis(40)));
    }

    void play() {
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        clients.add(new Client());
      }
      for (int phase = 0; phase < 3; phase++) {
        generate();
        checkQuiet();
      }
      clients.forEach(Client::close);
      world.time.advance(ofSeconds(1));
      clients.forEach(client -> assertEquals(0, client.timers.size(), "timers after close"));
    }

    /** The first client never gives up. The others mostly do, by timeout or by cancelling. */
    void playOverload() {
      for (int i = random.nextInt(2, 4); i > 0; i--) {
        clients.add(new Client());
      }
      Duration hold = roundTrip.multipliedBy(5);
      Duration turn = hold.plus(roundTrip).dividedBy(kind == Kind.SEMAPHORE ? 3 : 1);
      Duration wait = turn.multipliedBy(20);
      boolean cancels = random.nextBoolean();
      int turns = 100;
      for (int i = 0; i < 5 * turns; i++) {
        boolean patient = random.nextInt(25) == 0;
        Client client = pick(clients.subList(patient ? 0 : 1, clients.size()));
        if (patient) {
          client.callPatiently(hold, client == clients.get(0));
        } else {
          var call = client.call(kind.ways().get(0), wait.multipliedBy(cancels ? 10 : 1), hold);
          world.time.schedule(cancels ? wait : FOREVER, () -> call.cancel(false));
        }
        world.time.advance(upTo(turn.multipliedBy(2).dividedBy(5)));
      }
      assertTrue(grants > 0.7 * turns, grants + " grants in " + turns + " turns");
      checkQuiet();
    }

    /** Each phase has its own rates and mix, because one average mix reaches few extremes. */
    private void generate() {
      Duration hold = pick(List.of(ofMillis(5), ofMillis(100), ofSeconds(2)));
      Duration gap = hold.plus(roundTrip).dividedBy(pick(List.of(1, 3, 10, 30))).multipliedBy(3);
      Duration wait = hold.plus(roundTrip).multipliedBy(pick(List.of(1, 4, 16)));
      List<Duration> timeouts =
          some(List.of(FOREVER, FOREVER, wait, wait.multipliedBy(10), ofMillis(1), Duration.ZERO));
      List<Way> ways = some(kind.ways());
      double cancelled = pick(List.of(0.0, 0.5, 0.9));
      boolean sameWait = random.nextBoolean();
      for (int calls = random.nextInt(10, 120); calls > 0; calls--) {
        Client client = pick(clients);
        int action = random.nextInt(200);
        if (action == 0) {
          client.close();
          clients.set(clients.indexOf(client), new Client());
        } else if (action < 5) {
          Thread.currentThread().interrupt();
          assertThrows(InterruptedException.class, () -> kind.block(client.locks));
        } else {
          var call = client.call(pick(ways), pick(timeouts), upTo(hold.multipliedBy(2)));
          if (random.nextDouble() < cancelled) {
            world.time.schedule(sameWait ? wait : upTo(wait), () -> call.cancel(false));
          }
        }
        world.time.advance(upTo(gap));
      }
    }

    private void checkQuiet() {
      world.time.runUntil(() -> unfinished == 0, Duration.ofMinutes(10));
      assertEquals(0, unfinished, "calls that still wait for a free lock");
      world.time.advance(ofSeconds(15));
      assertEquals(List.of(), faults);
      var keys =
          world.get(world.bucket().keysAsync("lock.>", "queue.>", "*.*.held.>", "*.*.queue.>"));
      assertEquals(List.of(), keys.items());
      clients.forEach(Client::checkIdle);
    }

    private <T> T pick(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private <T> List<T> some(List<T> choices) {
      return Stream.generate(() -> pick(choices)).limit(random.nextInt(1, 5)).toList();
    }

    private Duration upTo(Duration max) {
      return Duration.ofNanos(random.nextLong(max.toNanos() + 1));
    }

    /** A lock client, and its scheduler, which tracks the pending timers. */
    private final class Client extends ForwardingScheduler {
      final Set<Object> timers = new HashSet<>();
      final Locks locks;
      private final Link link = new Link(world.store, world.time);
      private final Map<Boolean, Deque<Duration>> patient = new HashMap<>();
      private int taken;
      private boolean closed;

      Client() {
        super(world.time);
        link.delay(roundTrip);
        locks = Locks.on(link.store(), LocksOptions.on(this).random(random.split()));
        world.get(world.get(locks.mutex("first").acquireAsync(FOREVER)).releaseAsync());
      }

      CompletableFuture<?> call(Way way, Duration timeout, Duration hold) {
        Duration limit = timeout.compareTo(FIRST_REPLY) > 0 ? timeout : FIRST_REPLY;
        Duration deadline = world.time.elapsed().plus(limit).plus(TICKET_REMOVAL);
        unfinished++;
        var call = way.acquire.apply(locks, timeout);
        var _ =
            call.whenComplete((held, error) -> {
              unfinished--;
              check(world.time.elapsed().compareTo(deadline) <= 0, "a call ended late");
              if (error == null) {
                use(held, way.share, hold);
              } else {
                check(isExpected(Waiting.causeOf(error)), error.toString());
              }
            });
        return call;
      }

      /**
       * Makes a call that must get its own value, after the client's earlier calls like it.
       *
       * @param ownTicket whether no caller of this client gives up, so that none shares a ticket
       */
      void callPatiently(Duration hold, boolean ownTicket) {
        boolean withValue = kind == Kind.MUTEX && random.nextInt(3) == 0;
        // Calls that are closer together race for their tickets.
        Duration race = roundTrip.multipliedBy(4);
        Duration began = world.time.elapsed();
        var earlier = patient.computeIfAbsent(withValue, key -> new ArrayDeque<>());
        earlier.add(began);
        int[] lastTurn = {Integer.MAX_VALUE};
        world.time.schedule(race, () -> lastTurn[0] = grants + unfinished);
        var _ =
            call(kind.ways().get(withValue ? 2 : 0), FOREVER, hold)
                .thenAccept(held -> {
                  check(earlier.element().plus(race).compareTo(began) >= 0, "out of order");
                  earlier.remove(began);
                  check(!ownTicket || grants - 1 <= lastTurn[0], "a patient caller lost its turn");
                  if (kind == Kind.MUTEX) {
                    checkValue(withValue);
                  }
                });
      }

      private void checkValue(boolean expected) {
        var _ =
            locks
                .holderAsync("a")
                .thenAccept(holder ->
                    check(
                        holder.orElseThrow().value().isEmpty() != expected,
                        "another caller's value"));
      }

      private boolean isExpected(Throwable error) {
        return error instanceof CancellationException
            || error instanceof LockTimeoutException
            || error instanceof OverloadedException
            || (closed && error instanceof UnavailableException);
      }

      private void use(Object held, int share, Duration time) {
        grants++;
        if (share == ROOM && held instanceof Hold one && !closed) {
          check(lastToken == null || one.token().isAfter(lastToken), "a token did not grow");
          lastToken = one.token();
        }
        taken += share;
        int all = clients.stream().mapToInt(each -> each.closed ? 0 : each.taken).sum();
        check(all <= ROOM, "too many holders");
        unfinished++;
        world.time.schedule(
            time,
            () -> {
              taken -= share;
              unfinished--;
              var _ =
                  held instanceof Hold one ? one.releaseAsync() : ((MultiHold) held).releaseAsync();
            });
      }

      private void check(boolean right, String fault) {
        if (!right) {
          faults.add(fault);
        }
      }

      /** A leaked permit would keep the client from filling its window. */
      void checkIdle() {
        assertEquals(IDLE_TIMERS, timers.size(), "timers");
        int before = link.writes().size();
        var tries =
            Stream.generate(() -> locks.mutex("a").tryAcquireAsync())
                .limit(ACQUIRE_WINDOW)
                .toList();
        world.time.advance(Duration.ZERO);
        assertTrue(link.writes().size() - before >= ACQUIRE_WINDOW, "a leaked permit");
        var granted = tries.stream().map(world::get).toList();
        granted.forEach(held -> held.ifPresent(one -> world.get(one.releaseAsync())));
      }

      void close() {
        closed = true;
        var _ = locks.closeAsync();
      }

      @Override
      public Cancellation schedule(Duration delay, Runnable task) {
        var timer = new Object();
        timers.add(timer);
        var scheduled =
            world.time.schedule(
                delay,
                () -> {
                  timers.remove(timer);
                  task.run();
                });
        return () -> {
          timers.remove(timer);
          scheduled.cancel();
        };
      }
    }
  }
}
