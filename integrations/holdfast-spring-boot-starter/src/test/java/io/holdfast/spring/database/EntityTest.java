package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import io.holdfast.spring.CapturedLog;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.DistributedLock;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Each test has one session for all its transactions, as a request has with open-in-view. */
@Timeout(60)
@Tag("G49")
@Tag("extended")
class EntityTest {
  private static final BlockingMethods METHODS = Access.JPA.methods();
  private static final EntityManagerFactory FACTORY =
      Bank.CONTEXT.getBean(EntityManagerFactory.class);

  private final EntityManager entities = FACTORY.createEntityManager();
  private String name;

  @BeforeEach
  void openInView(TestInfo test) {
    name = test.getDisplayName();
    Bank.open(name);
    TransactionSynchronizationManager.bindResource(FACTORY, new EntityManagerHolder(entities));
  }

  @AfterEach
  void close() {
    TransactionSynchronizationManager.unbindResource(FACTORY);
    entities.close();
  }

  private Account account() {
    return entities.find(Account.class, name);
  }

  private void depositElsewhere() {
    CompletableFuture.runAsync(
            () -> Bank.SQL.update("UPDATE account SET balance = 10 WHERE id = ?", name))
        .join();
  }

  private static void lose(Hold hold) {
    Bank.LOCKS
        .evictAsync(hold.name(), Bank.LOCKS.holderAsync(hold.name()).join().orElseThrow())
        .join();
    hold.lost().toCompletableFuture().join();
  }

  static class Checkout {
    @DistributedLock("checkout")
    public void pay() {}
  }

  @Test
  void shouldWarnOnceOfEntitiesThatNeitherTheLockNorAVersionProtects() {
    Checkout checkout = Managers.bean(new Checkout());
    var versioned = new Customer.Subscriber();
    versioned.id = name;
    METHODS.transaction(() -> entities.persist(versioned));
    try (var log = new CapturedLog()) {
      checkout.pay();
      METHODS.locked(
          "checkout",
          () -> {
            account();
            checkout.pay();
          });
      assertEquals(0, log.count("Checkout.pay()"));

      checkout.pay();
      checkout.pay();

      assertEquals(
          1,
          log.count(
              "Checkout.pay() was taken after Hibernate had loaded ["
                  + Account.class.getName()
                  + "]"));
    }
  }

  @Test
  void shouldAllowAChangeAfterTheSameTransactionHasUpdatedTheRow() {
    METHODS.transaction(
        () -> {
          Account loaded = account();
          Bank.SQL.update("UPDATE account SET fee = 2 WHERE id = ?", name);
          loaded.fee = new BigDecimal("2.00");
          METHODS.lockedTransaction(name, () -> loaded.balance++);
        });

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldAllowReadingAStaleEntity() {
    Account loaded = account();
    depositElsewhere();
    METHODS.fencedTransaction(name, () -> assertEquals(0, loaded.balance));
  }

  @Test
  void shouldAllowChangingARefreshedEntity() {
    Account loaded = account();
    depositElsewhere();
    METHODS.fencedTransaction(
        name,
        () -> {
          entities.refresh(loaded);
          loaded.balance++;
        });
    assertEquals(11, Bank.balance(name));
  }

  @Test
  void shouldAllowChangingACurrentEntityWhoseValuesWereRounded() {
    Bank.open("parent");
    METHODS.transaction(
        () -> {
          account().opened = Instant.parse("2026-01-01T00:00:00.123456789Z");
          account().fee = new BigDecimal("11.8881");
          account().address = new Account.Address("Graz");
          account().parent = entities.find(Account.class, "parent");
        });
    METHODS.fencedTransaction(name, () -> account().balance++);
    METHODS.fencedTransaction(name, () -> account().balance++);
    assertEquals(2, Bank.balance(name));
  }

  @Test
  void shouldAllowChangingACurrentEntityWhoseJsonWasReformatted() {
    var guest = new Customer.Guest();
    guest.id = name;
    guest.profile.pages.put("basket", 1);
    guest.profile.pages.put("home", 2);
    METHODS.transaction(() -> entities.persist(guest));

    METHODS.lockedTransaction(name, () -> guest.points++);

    assertEquals(
        1, Bank.SQL.queryForObject("SELECT points FROM guest WHERE id = ?", Integer.class, name));
  }

  @Test
  void shouldReportAnUnknownOutcomeIfTheLockIsLostAfterACommit() {
    Runnable work =
        () -> {
          METHODS.transaction(() -> account().balance++);
          lose(CurrentToken.hold());
          METHODS.transaction(() -> {});
        };

    assertEquals(
        Outcome.UNKNOWN,
        assertThrows(LockLostException.class, () -> METHODS.locked(name, work)).outcome());
  }

  @Test
  void shouldRollBackIfTheLockIsLostDuringTheFlush() {
    Runnable work =
        () -> {
          Hold hold = CurrentToken.hold();
          account().balance++;
          entities.unwrap(Session.class).addEventListeners(new DuringFlush(hold));
        };

    var lost = assertThrows(LockLostException.class, () -> METHODS.lockedTransaction(name, work));

    assertEquals(Outcome.NOT_COMMITTED, lost.outcome());
    assertEquals(0, Bank.balance(name));
  }

  @Test
  void shouldReportTheOutcomeAsCommittedIfTheLockIsLostJustAfterTheCommit() throws Exception {
    Runnable work =
        () -> {
          Hold hold = CurrentToken.hold();
          account().balance++;
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                  lose(hold);
                }
              });
        };

    var lost = assertThrows(LockLostException.class, () -> METHODS.lockedTransaction(name, work));
    assertEquals(Outcome.COMMITTED, lost.outcome());
    // The fence has excluded other holders until the commit, so this call succeeds.
    METHODS.fencedTransaction(name, work);

    assertEquals(2, Bank.balance(name));
    Bank.LOCKS.mutex(name).acquire(Duration.ofMinutes(1)).close();
  }

  @SuppressWarnings("serial")
  private record DuringFlush(Hold hold) implements SessionEventListener {
    @Override
    public void jdbcExecuteStatementEnd() {
      if (hold.held()) {
        lose(hold);
      }
    }
  }
}
