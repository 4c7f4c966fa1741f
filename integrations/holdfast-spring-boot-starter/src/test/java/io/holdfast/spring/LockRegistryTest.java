package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.Locks;
import io.holdfast.locks.ThreadOwnedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Tests the lock registry. {@code verification/spring/registry} covers Spring Integration 7. */
@Timeout(30)
class LockRegistryTest {
  private static ConfigurableApplicationContext context;
  private static LockRegistry registry;
  private static Locks locks;

  @BeforeAll
  static void start() {
    context =
        Applications.start(Applications.Empty.class, Applications.MEMORY, Applications.NO_PREFIX);
    registry = context.getBean(LockRegistry.class);
    locks = context.getBean(Locks.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @Test
  void shouldImplementExpirableAndRenewableLockRegistry() {
    assertSame(registry, context.getBean(ExpirableLockRegistry.class));
    assertSame(registry, context.getBean(RenewableLockRegistry.class));
  }

  @Test
  void shouldReturnEqualLocksForOneKey() {
    assertEquals(registry.obtain("a"), registry.obtain("a"));
    assertEquals(registry.obtain("a").hashCode(), registry.obtain("a").hashCode());
    assertNotEquals(registry.obtain("a"), registry.obtain("b"));
  }

  @Test
  void shouldAcceptKeysOfAnyLength() {
    for (String key : List.of("", "锁".repeat(50), "https://example.org/" + "a.b/".repeat(80))) {
      assertTrue(registry.obtain(key).tryLock());
      assertFalse(CompletableFuture.supplyAsync(() -> registry.obtain(key).tryLock()).join());
      assertTrue(registry.obtain(key + "2").tryLock());
      registry.obtain(key).unlock();
      registry.obtain(key + "2").unlock();
    }
  }

  @Test
  void shouldUseAKeyOf440CharactersUnchangedAsTheLockName() throws Exception {
    String key = "k".repeat(440);
    registry.executeLocked(key, () -> assertTrue(locks.holder(key).isPresent()));
    registry.executeLocked(
        "",
        () ->
            assertEquals(
                List.of("sha256-e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
                locks.names()));
  }

  @Test
  void shouldRenewFromAnyThreadButOnlyWhileTheLockIsHeld() throws Exception {
    var renewable = context.getBean(RenewableLockRegistry.class);
    assertThrows(IllegalMonitorStateException.class, () -> renewable.renewLock("r"));
    var lock = (ThreadOwnedLock) registry.obtain("r");
    assertTrue(lock.tryLock());

    renewable.renewLock("r");
    CompletableFuture.runAsync(() -> renewable.renewLock("r")).get();
    context.getBean(ExpirableLockRegistry.class).expireUnusedOlderThan(0);

    assertEquals(1, lock.getHoldCount());
    lock.unlock();
    assertThrows(IllegalMonitorStateException.class, () -> renewable.renewLock("r"));
  }

  @Test
  void shouldExpireALockAtTheTimeLimitSetByItsRenewal() throws Exception {
    var renewable = context.getBean(RenewableLockRegistry.class);
    var renew = renewable.getClass().getMethod("renewLock", Object.class, Duration.class);
    var lock = locks.mutex("t").atMost(Duration.ofHours(1)).asLock();
    assertTrue(lock.tryLock());

    renew.invoke(renewable, "t", Duration.ofMillis(500));

    lock.currentHold().lost().toCompletableFuture().get();
    assertThrows(IllegalMonitorStateException.class, () -> renewable.renewLock("t"));
    assertThrows(IllegalMonitorStateException.class, lock::unlock);
  }

  @Test
  void shouldNotLimitAHoldWhileARenewalSchedulerIsSet() throws Exception {
    var renewable = context.getBean(RenewableLockRegistry.class);
    var renew = renewable.getClass().getMethod("renewLock", Object.class, Duration.class);
    var lock = (ThreadOwnedLock) registry.obtain("s");
    assertTrue(lock.tryLock());

    renewable.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
    try {
      renew.invoke(renewable, "s", Duration.ofMillis(1));
    } finally {
      renewable.setRenewalTaskScheduler(null);
    }

    lock.currentHold().ensureHeldFor(Duration.ofSeconds(1));
    assertEquals(1, lock.getHoldCount());
    lock.unlock();
  }
}
