package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.spring.DistributedLock;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.LockModeType;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A locked method that changes an entity outside the transaction of its session. */
@Timeout(60)
@Tag("G49")
class SuspendedEntityTest {
  private static final BlockingMethods CALLER = Access.JPA.methods();
  private static final EntityManager ENTITIES = Bank.ENTITIES;
  private static final Stock STOCK = Managers.bean(new Stock());

  private final String name = UUID.randomUUID().toString();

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
  void openAccount() {
    Bank.open(name);
  }

  private Account account() {
    return ENTITIES.find(Account.class, name);
  }

  private static boolean isLockHeld() {
    return Bank.LOCKS.holderAsync("stock").join().isPresent();
  }

  /** On MySQL, the caller's snapshot would hide a newer row, so the change is refused. */
  private void assertWrittenUnderTheLock(Runnable request) {
    if (Bank.MYSQL) {
      String error = assertThrows(IllegalStateException.class, request::run).getMessage();
      assertTrue(error.contains("REPEATABLE READ"), error);
    } else {
      request.run();
    }
    assertEquals(Bank.MYSQL ? 0 : 1, Bank.balance(name));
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
    CALLER.transaction(() -> {
      Account lazy = ENTITIES.getReference(Account.class, name);
      suspension.locked(() -> Hibernate.unproxy(lazy, Account.class).balance++);
      assertEquals(stored, Bank.balance(name), "nothing is flushed yet");
      assertTrue(isLockHeld());
    });
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheLockForAChangeThroughTheCallersLazyReference(Suspension suspension) {
    assertWrittenUnderTheLock(() -> depositThroughReference(suspension));
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheLockForASuspendedTransactionUnderOpenInView(Suspension suspension) {
    assertWrittenUnderTheLock(() -> openInView(() -> depositThroughReference(suspension)));
  }

  @Test
  void shouldKeepTheLockIfTheMethodFailsAfterTheChange() {
    assumeFalse(Bank.MYSQL, "the snapshot is refused");
    CALLER.transaction(() -> {
      Account loaded = account();
      Runnable work =
          () -> {
            loaded.balance++;
            throw new ArithmeticException();
          };
      assertThrows(ArithmeticException.class, () -> STOCK.requiresNew(work));
      assertTrue(isLockHeld());
    });
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldRefuseAChangeToAnOutdatedEntityThatIsNoArgument() {
    CALLER.transaction(() -> {
      Account loaded = account();
      CompletableFuture.runAsync(Access.JDBC.increment(name, 0)::block).join();
      RuntimeException refusal =
          assertThrows(RuntimeException.class, () -> STOCK.requiresNew(() -> loaded.balance += 5));
      assertTrue(refusal.getMessage().contains("before the lock"), refusal::getMessage);
    });
    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldRefuseAChangeThatOpenInViewWouldWriteAfterTheLock() {
    openInView(() -> {
      assertThrows(
          IllegalStateException.class, () -> STOCK.notSupported(() -> account().balance++));
      CALLER.transaction(() -> {});
    });
    assertEquals(0, Bank.balance(name));
  }

  @ParameterizedTest
  @EnumSource
  void shouldReleaseAtOnceIfTheMethodChangesOnlyItsOwnEntity(Suspension suspension) {
    String id = Basket.insert(name);
    Runnable deposit = () -> CALLER.transaction(() -> account().balance++);
    CALLER.transaction(() -> {
      suspension.locked(deposit);
      Basket basket = ENTITIES.find(Basket.class, id);
      basket.price = 1.5;
      basket.payment = new Basket.Payment();
      suspension.locked(deposit);
      assertFalse(Hibernate.isInitialized(basket.billing.payer));
      assertFalse(Hibernate.isInitialized(basket.billing.notes));
      assertFalse(isLockHeld());
    });

    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldReleaseAtOnceIfTheMethodOnlyReadsTheCallersLazyReference() {
    String id = Basket.insert(name);
    CALLER.transaction(() -> {
      Basket lazy = ENTITIES.getReference(Basket.class, id);
      STOCK.requiresNew(() -> assertEquals(id, lazy.key()));
      assertFalse(isLockHeld());
    });
  }

  @Test
  void shouldAllowAChangeIfOpenInViewWritesUnderTheLock() {
    openInView(() -> STOCK.requiresNew(() -> account().balance++));
    openInView(() -> STOCK.notSupported(() -> CALLER.transaction(() -> account().balance++)));

    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldAllowAChangeIfTheCallerHasTheLock() {
    CALLER.lockedTransaction("stock", () -> depositThroughReference(Suspension.REQUIRES_NEW));

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldAllowAChangeIfAVersionOrARowLockProtectsTheEntity() {
    var subscriber = new Customer.Subscriber();
    subscriber.id = name;
    CALLER.transaction(() -> ENTITIES.persist(subscriber));
    CALLER.transaction(() -> {
      Customer versioned = ENTITIES.find(Customer.Subscriber.class, name);
      Account locked = ENTITIES.find(Account.class, name, LockModeType.PESSIMISTIC_WRITE);
      STOCK.requiresNew(() -> locked.balance = ++versioned.points);
    });

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldNotFailIfTheCallersSessionCannotBeRead() {
    openInView(() -> {
      var factory = Bank.CONTEXT.getBean(EntityManagerFactory.class);
      EntityManager view = EntityManagerFactoryUtils.getTransactionalEntityManager(factory);
      STOCK.plain(view::close);
      assertFalse(view.isOpen());
    });
  }
}
