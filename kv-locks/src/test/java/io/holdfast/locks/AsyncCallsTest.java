package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.thread.Mailbox;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules that all asynchronous calls of a lock client follow. */
@Tag("extended")
class AsyncCallsTest {
  /** {@code limited} is false for a call that frees something, which is never refused. */
  record Call(String name, boolean limited, Function<AsyncCallsTest, CompletableFuture<?>> start) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final LockWorld world = new LockWorld(1);
  private final Link link = delayed(new Link(world.store, world.time));
  private String context = "none";
  private final Locks locks =
      Locks.on(link.store(), LocksOptions.on(world.time).context(this::withContext));
  private final MutexHandle held = world.get(locks.mutex("held").acquireAsync(LONG));
  private final LockStatus.Holder holder = world.get(locks.holderAsync("held")).orElseThrow();
  private final ReadWriteLock shared = locks.readWriteLock("a");
  private final Hold writing = world.get(shared.writeLock().acquireAsync(LONG));
  private final Semaphore semaphore = locks.semaphore("a", 2);
  private final Latch latch = locks.latch("a", 2);

  private static Link delayed(Link link) {
    link.delay(Duration.ofMillis(10));
    return link;
  }

  static List<Call> calls() {
    return List.of(
        new Call("acquire", true, t -> t.locks.mutex("a").acquireAsync(LONG)),
        new Call("tryAcquire", true, t -> t.locks.mutex("a").tryAcquireAsync()),
        new Call("multi-lock", true, t -> t.locks.multiLock("a", "b").acquireAsync(LONG)),
        new Call("permits", true, t -> t.semaphore.permits(2).acquireAsync(LONG)),
        new Call(
            "whileHeld",
            true,
            t -> t.semaphore.whileHeldAsync(LONG, CompletableFuture::completedStage)),
        new Call("downgrade", true, t -> t.shared.downgradeAsync(t.writing)),
        new Call("resize", true, t -> t.semaphore.resizeAsync(3)),
        new Call("availablePermits", true, t -> t.semaphore.availablePermitsAsync()),
        new Call("status of a semaphore", true, t -> t.semaphore.statusAsync()),
        new Call("evict a permit", true, t -> t.semaphore.evictAsync(t.holder)),
        new Call("evict", true, t -> t.locks.evictAsync("held", t.holder)),
        new Call("status", true, t -> t.locks.statusAsync("held")),
        new Call("holder", true, t -> t.locks.holderAsync("held")),
        new Call("waitChain", true, t -> t.locks.waitChainAsync("held")),
        new Call("names", true, t -> t.locks.namesAsync()),
        new Call("countDown", true, t -> t.latch.countDownAsync()),
        new Call("count", true, t -> t.latch.countAsync()),
        new Call("delete", true, t -> t.latch.deleteAsync()),
        new Call("await a latch", true, t -> t.latch.awaitAsync(Duration.ofSeconds(1))),
        new Call("await a barrier", true, t -> t.locks.cyclicBarrier("a", 1).awaitAsync(LONG)),
        new Call("updateValue", true, t -> t.held.updateValueAsync(Bytes.utf8("v"))),
        new Call("ensureHeldFor", true, t -> t.held.ensureHeldForAsync(Duration.ofSeconds(1))),
        new Call("release", false, t -> t.held.releaseAsync()),
        new Call("drain", false, t -> t.locks.drainAsync(Duration.ZERO)),
        new Call("close", false, t -> t.locks.closeAsync()));
  }

  private Runnable withContext(Runnable task) {
    String captured = context;
    return () -> {
      String before = context;
      context = captured;
      task.run();
      context = before;
    };
  }

  @ParameterizedTest
  @MethodSource("calls")
  void shouldCompleteOutsideTheMailboxInTheCallersContext(Call call) {
    context = "caller";
    var seen = call.start.apply(this).thenApply(result -> context + ", " + isInMailbox());
    context = "none";

    assertEquals("caller, false", world.get(seen));
  }

  private static boolean isInMailbox() {
    return StackWalker.getInstance()
        .walk(
            frames -> frames.anyMatch(each -> each.getClassName().equals(Mailbox.class.getName())));
  }

  @ParameterizedTest
  @MethodSource("calls")
  void shouldCompleteWhenTheClientClosesDuringAnOutage(Call call) {
    link.cut();
    var result = call.start.apply(this);
    world.settle();

    world.get(locks.closeAsync());
    world.settle();

    assertTrue(result.isDone());
  }

  @Test
  void shouldRejectCallsImmediatelyWhenTooManyArePending() {
    var waits =
        Stream.generate(() -> latch.awaitAsync(LONG)).limit(Locks.MAX_PENDING_CALLS).toList();

    for (Call call : calls().stream().filter(Call::limited).toList()) {
      var excess = call.start.apply(this);
      var error = assertThrows(CompletionException.class, () -> excess.getNow(null), call.name);
      assertInstanceOf(OverloadedException.class, error.getCause(), call.name);
    }

    waits.forEach(wait -> wait.cancel(false));
    world.settle();
    assertFalse(world.get(locks.namesAsync()).isEmpty());
  }
}
