package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.simulation.support.CallingThreads;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.slf4j.helpers.BasicMDCAdapter;
import org.slf4j.spi.MDCAdapter;

@SuppressWarnings("LockNotBeforeTry") // the order of the unlocks is under test
class MdcScopeTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final MDCAdapter USUAL = MDC.getMDCAdapter();

  private final CallingThreads threads = new CallingThreads();
  private final Locks locks =
      Locks.on(
          InMemoryStore.open(threads), LocksOptions.on(threads).random(new SplittableRandom(1)));

  /** The logger of tests keeps no context. */
  @BeforeAll
  static void keepContexts() throws ReflectiveOperationException {
    use(new BasicMDCAdapter());
  }

  @AfterAll
  static void keepNoContexts() throws ReflectiveOperationException {
    use(USUAL);
  }

  private static void use(MDCAdapter adapter) throws ReflectiveOperationException {
    var setter = MDC.class.getDeclaredMethod("setMDCAdapter", MDCAdapter.class);
    setter.setAccessible(true);
    setter.invoke(null, adapter);
  }

  @AfterEach
  void forget() {
    MDC.clear();
  }

  private static void assertShown(String lock, FencingToken token) {
    assertEquals(lock, MDC.get("holdfast.lock"));
    assertEquals(token.toString(), MDC.get("holdfast.token"));
  }

  private static void assertNothingShown() {
    var all = MDC.getCopyOfContextMap();
    assertEquals(Map.of(), all == null ? Map.of() : all);
  }

  @ParameterizedTest
  @ValueSource(strings = {"traceId", "trace_id"})
  void shouldRecordTheCallersTraceInItsHold(String key) throws InterruptedException {
    MDC.put(key, "4bf92f3577b34da6");

    try (var _ = locks.mutex("a").acquire(LONG);
        var _ = locks.mutex("b").acquireAsync(LONG).join()) {
      assertEquals("4bf92f3577b34da6", locks.holder("a").orElseThrow().trace());
      assertEquals("4bf92f3577b34da6", locks.holder("b").orElseThrow().trace());
    }
  }

  @Test
  void shouldPutTheLockNameAndTokenInTheMdcWhileATaskRuns() throws InterruptedException {
    locks
        .mutex("a")
        .whileHeld(
            LONG,
            outer -> {
              assertShown("a", outer.token());
              locks
                  .mutex("b")
                  .whileHeld(
                      LONG,
                      inner -> {
                        assertShown("b", inner.token());
                        return "done";
                      });
              assertShown("a", outer.token());
              return "done";
            });

    assertNothingShown();
  }

  @Test
  void shouldClearTheMdcAfterAFailedTask() {
    assertThrows(
        IllegalStateException.class,
        () ->
            locks
                .mutex("a")
                .whileHeld(
                    LONG,
                    held -> {
                      throw new IllegalStateException("planted");
                    }));

    assertNothingShown();
  }

  @Test
  void shouldKeepTheRemainingLockInTheMdcWhenUnlockedOutOfOrder() {
    var first = locks.mutex("a").asLock();
    var second = locks.mutex("b").asLock();
    var third = locks.mutex("c").asLock();
    first.lock();
    second.lock();
    third.lock();
    first.unlock();
    assertShown("c", third.currentToken());

    third.unlock();
    assertShown("b", second.currentToken());
    second.unlock();

    assertNothingShown();
  }

  @Test
  void shouldKeepAReentrantLockInTheMdcUntilItsLastUnlock() {
    var lock = locks.mutex("a").asLock();
    lock.lock();
    lock.lock();
    lock.unlock();
    assertShown("a", lock.currentToken());

    lock.unlock();

    assertNothingShown();
  }

  @Test
  void shouldRestoreTheApplicationsMdcValues() {
    MDC.put("holdfast.lock", "mine");
    MDC.put("request", "7");
    var lock = locks.mutex("a").asLock();
    lock.lock();
    MDC.put("request", "8");

    lock.unlock();

    assertEquals(Map.of("holdfast.lock", "mine", "request", "8"), MDC.getCopyOfContextMap());
  }
}
