package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@Timeout(30)
class DistributedLockTest {
  private static ConfigurableApplicationContext context;
  private static Orders orders;
  private static Locks locks;
  private static final List<String> transactions = new CopyOnWriteArrayList<>();

  static class Orders {
    @DistributedLock(name = "${spring.application.name}:#{#id}", timeout = "0")
    <T> T with(Object id, Callable<T> work) throws Exception {
      return work.call();
    }

    @Transactional
    @DistributedLock(name = "shop:tx")
    public void save() {
      transactions.add("save");
    }

    @Transactional
    public void inTransaction(Callable<?> work) throws Exception {
      work.call();
    }

    @Async
    @DistributedLock(name = "shop:async")
    CompletableFuture<Boolean> elsewhere(Thread caller) throws Exception {
      return CompletableFuture.completedFuture(
          Thread.currentThread() != caller
              && CurrentToken.get().equals(locks.holder("shop:async").orElseThrow().token()));
    }
  }

  static class BehindAnInterface implements Function<Integer, Boolean> {
    @Override
    @DistributedLock(name = "shop:#{#number}")
    public Boolean apply(Integer number) {
      return held(number);
    }
  }

  @SuppressWarnings("serial")
  static class Transactions extends AbstractPlatformTransactionManager {
    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
      transactions.add("begin " + held("tx"));
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      transactions.add("commit " + held("tx"));
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      transactions.add("rollback");
    }
  }

  @EnableAsync
  @EnableTransactionManagement(order = 0)
  @Import({Orders.class, BehindAnInterface.class, Transactions.class})
  static class Shop {}

  @BeforeAll
  static void start() {
    context =
        Applications.start(
            Shop.class, Applications.MEMORY, Applications.NO_PREFIX, "holdfast.lease-ttl=3s");
    orders = context.getBean(Orders.class);
    locks = context.getBean(Locks.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @BeforeEach
  void reset() {
    transactions.clear();
  }

  private static boolean held(Object id) {
    return locks.holderAsync("shop:" + id).join().isPresent();
  }

  @Test
  void nestedCallsShareTheHoldAndRestoreTheToken() throws Exception {
    orders.with(
        1,
        () -> {
          FencingToken outer = CurrentToken.get();
          assertEquals(locks.holder("shop:1").orElseThrow().token(), outer);
          assertEquals(outer, orders.with(1, CurrentToken::get));
          assertTrue(orders.with(2, CurrentToken::get).isAfter(outer));
          assertEquals(outer, CurrentToken.get());
          assertTrue(held(1));
          return null;
        });
    assertFalse(held(1));
    assertThrows(IllegalStateException.class, CurrentToken::get);
  }

  @Test
  void shouldPropagateACheckedExceptionAndReleaseTheLock() {
    assertThrows(
        IOException.class,
        () ->
            orders.with(
                3,
                () -> {
                  throw new IOException();
                }));
    assertFalse(held(3));
  }

  @Test
  void shouldTreatArgumentsAsTextAndRejectThoseThatIdentifyNothing() throws Exception {
    assertTrue(orders.with("#{1+1}${x}", () -> held("#{1+1}${x}")));
    assertThrows(InvalidArgumentException.class, () -> orders.with(null, () -> 1));
    assertThrows(InvalidArgumentException.class, () -> orders.with(new Object(), () -> 1));
  }

  @Test
  void aValueWhoseTextVariesBetweenProcessesIsRefused() throws Exception {
    record Key(Object part) {}
    for (Object id : List.of(Optional.of(orders), new Key(orders), Set.of("a", "b"))) {
      assertThrows(InvalidArgumentException.class, () -> orders.with(id, () -> 1));
    }
    var address = new Key("first.Last@facade.example");
    assertTrue(orders.with(address, () -> held(address)));
  }

  @Test
  void theLockSurroundsTheTransaction() {
    orders.save();
    assertEquals(List.of("begin true", "save", "commit true"), transactions);
    assertFalse(held("tx"));
  }

  @Test
  void theLockLastsUntilTheCallersTransactionEnds() throws Exception {
    orders.inTransaction(() -> {
      orders.save();
      orders.save();
      return null;
    });
    assertEquals(List.of("begin false", "save", "save", "commit true"), transactions);
    assertFalse(held("tx"));
  }

  @Test
  void aLostLockRollsBackTheCallersTransaction() {
    assertThrows(
        LockLostException.class,
        () ->
            orders.inTransaction(() -> {
              orders.save();
              locks.evict("shop:tx", locks.holder("shop:tx").orElseThrow());
              assertThrows(
                  LockLostException.class,
                  () -> {
                    while (orders.with("tx", () -> true)) {
                      Thread.sleep(20);
                    }
                  });
              return null;
            }));
    assertEquals(List.of("begin false", "save", "rollback"), transactions);
  }

  @Test
  void aFutureKeepsTheLockEvenIfTheCallerCancels() throws Exception {
    var work = new CompletableFuture<String>();
    orders.with(4, () -> work).cancel(true);
    assertThrows(LockTimeoutException.class, () -> orders.with(4, () -> 1));
    work.complete("done");
    Applications.await("the release", () -> !held(4));
  }

  @Test
  void anAsyncMethodLocksOnItsOwnThread() throws Exception {
    assertTrue(orders.elsewhere(Thread.currentThread()).get());
  }

  @Test
  @SuppressWarnings("unchecked")
  void anInterfaceProxyFindsTheAnnotationOfTheImplementation() {
    Function<Integer, Boolean> bean = context.getBean(Function.class);
    assertTrue(AopUtils.isJdkDynamicProxy(bean));
    assertTrue(bean.apply(5));
  }

  @Test
  void springIntegrationAndShedLockUseTheSameMutexes() {
    var registry = context.getBean(LockRegistry.class);
    var provider = context.getBean(LockProvider.class);
    var task = new LockConfiguration(Instant.now(), "shop:6", Duration.ofMinutes(1), Duration.ZERO);
    assertTrue(registry.obtain("shop:6").tryLock());
    assertTrue(provider.lock(task).isEmpty());
    registry.obtain("shop:6").unlock();
    var lock = provider.lock(task).orElseThrow();
    assertTrue(held(6));
    lock.unlock();
  }
}
