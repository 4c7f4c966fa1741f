package io.holdfast.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockExtender;
import org.junit.jupiter.api.Test;

/** Tests the fencing token that a ShedLock task reads. */
class CurrentTokenTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Fleet fleet = new Fleet();
  private final ArrayList<FencingToken> seen = new ArrayList<>();

  private static void run(Fleet.Instance instance, String lock, Runnable task) {
    new DefaultLockingTaskExecutor(instance.provider)
        .executeWithLock(task, Fleet.asked(lock, MINUTE, Duration.ZERO));
  }

  private void see() {
    seen.add(HoldfastLockProvider.currentToken());
  }

  @Test
  void shouldIncreaseTheTokenWithEachTask() {
    run(fleet.instance(), "report", this::see);
    run(fleet.instance(), "report", this::see);

    assertTrue(seen.get(1).isAfter(seen.get(0)), seen::toString);
  }

  @Test
  void shouldReturnTheTokenOfTheInnermostTask() {
    var instance = fleet.instance();

    run(
        instance,
        "outer",
        () -> {
          see();
          run(instance, "inner", this::see);
          see();
        });

    assertEquals(seen.get(0), seen.get(2));
    assertTrue(seen.get(1).isAfter(seen.get(0)), seen::toString);
  }

  @Test
  void shouldKeepTheTokenWhenTheLockIsExtendedOrLost() {
    run(
        fleet.instance(),
        "report",
        () -> {
          see();
          LockExtender.extendActiveLock(MINUTE, Duration.ZERO);
          see();
          fleet.time.advance(MINUTE);
          see();
          // The error is ShedLock's usual one, and the unlock that follows does not hide it.
          assertThrows(
              LockExtender.LockCanNotBeExtendedException.class,
              () -> LockExtender.extendActiveLock(MINUTE, Duration.ZERO));
        });

    assertEquals(1, seen.stream().distinct().count(), seen::toString);
  }

  @Test
  void shouldThrowOutsideATask() {
    run(fleet.instance(), "report", this::see);

    var refusal = assertThrows(IllegalStateException.class, HoldfastLockProvider::currentToken);

    assertTrue(
        String.valueOf(refusal.getMessage()).contains("is not running a task"), refusal::toString);
  }

  /** ShedLock has wrappers that unlock on threads of their own. */
  @Test
  void shouldClearTheTokenWhenAnotherThreadUnlocks() {
    var lock =
        fleet
            .instance()
            .provider
            .lock(Fleet.asked(Fleet.LOCK, MINUTE, Duration.ZERO))
            .orElseThrow();
    see();

    CompletableFuture.runAsync(lock::unlock).join();

    assertThrows(IllegalStateException.class, HoldfastLockProvider::currentToken);
  }
}
