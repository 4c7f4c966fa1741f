package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.spring.CapturedLog;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.internal.transaction.OldEntities;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A locked method that changes an entity whose session does not keep the lock. */
@Timeout(60)
@Tag("G49")
class SuspendedEntityTest {
  private static final BlockingMethods CALLER = Access.JPA.methods();
  private static final EntityManager ENTITIES = Bank.ENTITIES;
  private static final Stock STOCK = Managers.bean(new Stock());

  private final String name = UUID.randomUUID().toString();
  private final CapturedLog log = new CapturedLog();

  @Qualifier("jpa")
  static class Stock {
    @DistributedLock("stock")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable work) {
      work.run();
    }

    @DistributedLock("stock")
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public void notSupported(Runnable work) {
      work.run();
    }

    @DistributedLock("stock")
    public void plain(Runnable work) {
      work.run();
    }
  }

  enum Suspension {
    REQUIRES_NEW,
    NOT_SUPPORTED,
    REQUIRES_NEW_BEFORE_THE_LOCK,
    NOT_SUPPORTED_BEFORE_THE_LOCK;

    void locked(Runnable work) {
      switch (this) {
        case REQUIRES_NEW -> STOCK.requiresNew(work);
        case NOT_SUPPORTED -> STOCK.notSupported(work);
        case REQUIRES_NEW_BEFORE_THE_LOCK -> CALLER.newTransaction(() -> STOCK.plain(work));
        case NOT_SUPPORTED_BEFORE_THE_LOCK -> {
          var template = new TransactionTemplate(Managers.JPA);
          template.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
          template.executeWithoutResult(status -> STOCK.plain(work));
        }
      }
    }
  }

  @BeforeEach
  void openAccountAndForgetWarnings() throws ReflectiveOperationException {
    Bank.open(name);
    var warned = OldEntities.class.getDeclaredField("WARNED");
    warned.setAccessible(true);
    ((Set<?>) warned.get(null)).clear();
    var checks = OldEntities.class.getDeclaredField("LARGE_CHECKS");
    checks.setAccessible(true);
    ((Map<?, ?>) checks.get(null)).clear();
  }

  @AfterEach
  void closeLog() {
    log.close();
  }

  private Account account() {
    return ENTITIES.find(Account.class, name);
  }

  private void assertOneWarning(Class<?> entity) {
    assertEquals(1, log.count("ends before Hibernate writes its changes to [" + entity.getName()));
    assertEquals(1, log.count(Stock.class.getName()));
  }

  private void assertNoWarning() {
    assertEquals(0, log.count(Stock.class.getName()));
  }

  private static void openInView(Runnable request) {
    var factory = Bank.CONTEXT.getBean(EntityManagerFactory.class);
    EntityManager view = factory.createEntityManager();
    TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
    try {
      request.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
      EntityManagerFactoryUtils.closeEntityManager(view);
    }
  }

  private void depositThroughReference(Suspension suspension) {
    int stored = Bank.balance(name);
    CALLER.transaction(
        () -> {
          Account lazy = ENTITIES.getReference(Account.class, name);
          suspension.locked(() -> Hibernate.unproxy(lazy, Account.class).balance++);
          assertEquals(stored, Bank.balance(name), "nothing is flushed yet");
        });
  }

  @ParameterizedTest
  @EnumSource
  void shouldWarnOnceOfAChangeThroughTheCallersLazyReference(Suspension suspension) {
    depositThroughReference(suspension);
    depositThroughReference(suspension);

    assertOneWarning(Account.class);
    assertEquals(2, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldWarnOfASuspendedTransactionUnderOpenInView(Suspension suspension) {
    openInView(() -> depositThroughReference(suspension));

    assertOneWarning(Account.class);
  }

  @ParameterizedTest
  @EnumSource
  void shouldWarnOfAChangeToAFieldThatTheCallerHasChangedToo(Suspension suspension) {
    CALLER.transaction(
        () -> {
          Account loaded = account();
          loaded.balance++;
          suspension.locked(() -> loaded.balance++);
        });

    assertOneWarning(Account.class);
    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldWarnOfAChangeThatOpenInViewWritesAfterTheLock() {
    openInView(
        () -> {
          STOCK.notSupported(() -> account().balance++);
          CALLER.transaction(() -> {});
        });

    assertOneWarning(Account.class);
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldWarnOfAChangeToACollection() {
    String id = Basket.insert(name);
    CALLER.transaction(
        () -> {
          Basket basket = ENTITIES.find(Basket.class, id);
          STOCK.requiresNew(basket.lines::clear);
        });

    assertOneWarning(Basket.class);
  }

  @ParameterizedTest
  @CsvSource({"100, 9, 1", "100, 10, 0", "50, 30, 1"})
  void shouldScanALargeSessionOnlyInTheFirstCalls(int entities, int earlierCalls, int warnings) {
    var names = IntStream.range(1, entities).mapToObj(i -> name + i).toList();
    names.forEach(Bank::open);
    CALLER.transaction(
        () -> {
          names.forEach(other -> ENTITIES.find(Account.class, other));
          Account loaded = account();
          IntStream.range(0, earlierCalls).forEach(call -> STOCK.requiresNew(() -> {}));
          STOCK.requiresNew(() -> loaded.balance++);
        });

    assertEquals(warnings, log.count(Stock.class.getName()));
  }

  @Test
  void shouldWarnIfTheMethodFailsAfterTheChange() {
    CALLER.transaction(
        () -> {
          Account loaded = account();
          Runnable work =
              () -> {
                loaded.balance++;
                throw new ArithmeticException();
              };
          assertThrows(ArithmeticException.class, () -> STOCK.requiresNew(work));
        });

    assertOneWarning(Account.class);
    assertEquals(1, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotWarnIfTheMethodChangesOnlyItsOwnEntity(Suspension suspension) {
    String id = Basket.insert(name);
    Runnable deposit = () -> CALLER.transaction(() -> account().balance++);
    CALLER.transaction(
        () -> {
          suspension.locked(deposit);
          Basket basket = ENTITIES.find(Basket.class, id);
          basket.price = 1.5;
          basket.payment = new Basket.Payment();
          suspension.locked(deposit);
          assertFalse(Hibernate.isInitialized(basket.billing.payer));
          assertFalse(Hibernate.isInitialized(basket.billing.notes));
        });

    assertNoWarning();
    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldNotWarnIfTheMethodOnlyReadsTheCallersLazyReference() {
    String id = Basket.insert(name);
    CALLER.transaction(
        () -> {
          Basket lazy = ENTITIES.getReference(Basket.class, id);
          STOCK.requiresNew(() -> assertEquals(id, lazy.key()));
        });

    assertNoWarning();
  }

  @Test
  void shouldNotWarnIfOpenInViewWritesUnderTheLock() {
    openInView(() -> STOCK.requiresNew(() -> account().balance++));
    openInView(() -> STOCK.notSupported(() -> CALLER.transaction(() -> account().balance++)));

    assertNoWarning();
    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldNotWarnIfTheCallerHasTheLock() {
    CALLER.lockedTransaction("stock", () -> depositThroughReference(Suspension.REQUIRES_NEW));

    assertNoWarning();
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldNotWarnIfAVersionOrARowLockProtectsTheEntity() {
    var subscriber = new Customer.Subscriber();
    subscriber.id = name;
    CALLER.transaction(() -> ENTITIES.persist(subscriber));
    CALLER.transaction(
        () -> {
          Customer versioned = ENTITIES.find(Customer.Subscriber.class, name);
          Account locked = ENTITIES.find(Account.class, name, LockModeType.PESSIMISTIC_WRITE);
          STOCK.requiresNew(() -> locked.balance = ++versioned.points);
        });

    assertNoWarning();
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldNotFailIfTheCallersSessionCannotBeRead() {
    openInView(
        () -> {
          var factory = Bank.CONTEXT.getBean(EntityManagerFactory.class);
          EntityManager view = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
          STOCK.plain(view::close);
          assertFalse(view.isOpen());
        });

    assertNoWarning();
  }
}
