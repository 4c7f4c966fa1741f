package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class CallerContextTest {
  private final LockWorld world = new LockWorld(9);
  private final Link link = new Link(world.store, world.time);

  /** A thread-local value, such as a trace. */
  private final ThreadLocal<String> trace = ThreadLocal.withInitial(() -> "none");

  private final Locks locks =
      Locks.on(
          link.store(),
          LocksOptions.on(world.time.client("traced"))
              .leaseTtl(TTL)
              .random(new SplittableRandom(90))
              .context(this::carrying));

  private final List<String> seen = new ArrayList<>();

  private Runnable carrying(Runnable task) {
    String captured = trace.get();
    return () -> {
      String before = trace.get();
      trace.set(captured);
      task.run();
      trace.set(before);
    };
  }

  private void note() {
    seen.add(trace.get());
  }

  @Test
  void shouldCompleteAnAcquireInTheCallersContext() {
    var other = world.peer("other").acquire("a");
    trace.set("first");
    var first = locks.mutex("a").acquireAsync(LONG).thenRun(this::note);
    trace.set("second");
    var second = locks.readWriteLock("a").readLock().tryAcquireAsync().thenRun(this::note);
    trace.set("none");

    world.get(second);
    world.get(other.releaseAsync());
    world.get(first);

    assertEquals(List.of("second", "first"), seen);
    assertEquals("none", trace.get());
  }

  @Test
  void shouldPropagateTheContextThroughChainedStages() {
    trace.set("request");
    var chain =
        locks
            .mutex("a")
            .acquireAsync(LONG)
            .thenCompose(
                held -> held.ensureHeldForAsync(TTL.dividedBy(4)).thenApply(ensured -> held))
            .thenCompose(held -> held.updateValueAsync(Bytes.utf8("busy")).thenApply(shown -> held))
            .thenCompose(Hold::releaseAsync)
            .thenCompose(released -> locks.statusAsync("a"))
            .thenRun(this::note);
    trace.set("none");

    world.get(chain);

    assertEquals(List.of("request"), seen);
  }

  @Test
  void shouldCallListenersInTheContextOfTheirRegistration() {
    var held = world.get(locks.mutex("a").acquireAsync(LONG));
    trace.set("request");
    held.onLost(reason -> note());
    held.onState(state -> note());
    trace.set("none");

    link.cut();
    world.time.advance(TTL);

    assertEquals(List.of("request", "request", "request", "request"), seen, "held, at risk, lost");
  }

  private Locks with(UnaryOperator<Runnable> wrapper) {
    return Locks.on(
        link.store(),
        LocksOptions.on(world.time.client("careless"))
            .leaseTtl(TTL)
            .random(new SplittableRandom(91))
            .context(wrapper));
  }

  /** Like a context that needs the current request of a web framework. */
  @Test
  void shouldCallTheContextWrapperOnlyWhenTheLockIsRequested() {
    boolean[] asking = {true};
    var careless =
        with(task -> {
          if (!asking[0]) {
            throw new IllegalStateException("no request here");
          }
          return task;
        });
    var both = careless.multiLock("a", "b").acquireAsync(LONG);
    asking[0] = false;

    assertTrue(world.get(both).held());
  }

  @Test
  void shouldCompleteTheFutureWhenRestoringTheContextFails() {
    var careless =
        with(task ->
            () -> {
              throw new IllegalStateException("no context");
            });

    var held = world.get(careless.mutex("a").acquireAsync(LONG));
    held.onLost(reason -> note());
    link.cut();
    world.time.advance(TTL);

    assertEquals(List.of("none"), seen);
  }

  @Test
  void shouldPropagateTheContextToLatchAndBarrierWaits() {
    trace.set("latch");
    var open = locks.latch("a", 1).awaitAsync(LONG).thenRun(this::note);
    trace.set("barrier");
    var passed = locks.cyclicBarrier("a", 1).awaitAsync(LONG).thenRun(this::note);
    trace.set("none");

    world.get(passed);
    world.get(locks.latch("a", 1).countDownAsync());
    world.get(open);

    assertEquals(List.of("barrier", "latch"), seen);
  }
}
