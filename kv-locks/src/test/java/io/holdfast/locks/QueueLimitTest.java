package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.OverloadedException;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G35")
@Tag("extended")
class QueueLimitTest {
  private final LockWorld world = new LockWorld(1);

  @Test
  void shouldRejectWaitersBeyondTheQueueLimitsAndKeepTheHolder() {
    var holder = world.peer("holder");
    var held = holder.acquire("a");
    world.get(Recipe.SEMAPHORE.tryAcquire(holder.locks, LONG));
    var crowd = world.peer("crowd");
    var first = crowd.queue("a");
    var waits = new ArrayList<CompletableFuture<?>>();
    for (int i = 1; i < Locks.MAX_WAITERS; i++) {
      waits.add(crowd.ask("a"));
    }
    for (int i = 0; i < Locks.MAX_WAITERS; i++) {
      waits.add(Recipe.SEMAPHORE.tryAcquire(crowd.locks, LONG));
    }
    world.settle();

    assertRefused("50000 waiters", holder.ask("a"));
    assertRefused("50000 waiters", Recipe.SEMAPHORE.tryAcquire(holder.locks, LONG));
    assertRefused("100000 waiting calls", crowd.ask("free"));
    assertRefused("100000 waiting calls", crowd.locks.latch("a", 1).awaitAsync(LONG));

    world.time.advance(TTL.multipliedBy(2));
    assertTrue(held.held());
    assertTrue(waits.stream().noneMatch(CompletableFuture::isDone));
    world.get(held.releaseAsync());
    assertTrue(world.get(first).held());
    assertFalse(holder.queue("a").isDone(), "there is room to wait again");
  }

  private void assertRefused(String cause, CompletableFuture<?> call) {
    world.settle();
    assertTrue(call.isDone());
    var error = assertThrows(CompletionException.class, call::join).getCause();
    assertInstanceOf(OverloadedException.class, error);
    assertTrue(error.toString().contains(cause), error::toString);
  }
}
