package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.locks.Hold;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockLostException.Outcome;
import io.holdfast.spring.CurrentToken;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.springframework.dao.OptimisticLockingFailureException;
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

  @Test
  void shouldKeepTheCallersChangeAndTakeTheNewerValues() {
    Account loaded = account();
    loaded.fee = new BigDecimal("2.00");
    depositElsewhere();
    METHODS.lockedTransaction(name, () -> account().balance++);
    entities.clear();
    assertEquals(11, account().balance);
    assertEquals(new BigDecimal("2.00"), account().fee);
  }

  @Test
  void shouldReadAReadOnlyEntityAgainAndLeaveItReadOnly() {
    Account loaded = account();
    entities.unwrap(Session.class).setReadOnly(loaded, true);
    depositElsewhere();

    METHODS.lockedTransaction(name, () -> assertEquals(10, loaded.balance++));

    assertEquals(10, Bank.balance(name));
  }

  @Test
  void shouldRefuseAChangeToAValueThatTheCallerAndAnotherHaveChanged() {
    Account loaded = account();
    loaded.balance++;
    depositElsewhere();
    assertThrows(
        OptimisticLockingFailureException.class,
        () -> METHODS.lockedTransaction(name, () -> loaded.balance++));
    METHODS.transaction(() -> {});
    assertEquals(10, Bank.balance(name));
  }

  private Customer guestBefore(String change) {
    var guest = new Customer.Guest();
    guest.id = name;
    METHODS.transaction(() -> entities.persist(guest));
    entities.clear();
    Customer loaded = entities.find(Customer.Guest.class, name);
    Bank.SQL.update("UPDATE guest SET " + change + " WHERE id = ?", name);
    return loaded;
  }

  private int storedPoints() {
    return Bank.SQL.queryForObject("SELECT points FROM guest WHERE id = ?", Integer.class, name);
  }

  @Test
  void shouldRefuseAChangeIfAValueFromPostLoadIsOutdated() {
    Customer guest = guestBefore("points = 100");

    assertThrows(
        OptimisticLockingFailureException.class,
        () -> METHODS.lockedTransaction(name, () -> guest.points = guest.bonus + 1));

    assertEquals(100, storedPoints());
  }

  @Test
  void shouldRefuseAChangeUnderALaterLockUntilTheEntityIsRefreshed() {
    Customer guest = guestBefore("points = 100");
    METHODS.lockedTransaction(name, () -> {});
    assertThrows(
        OptimisticLockingFailureException.class,
        () -> METHODS.lockedTransaction(name, () -> guest.points = guest.bonus + 1));

    Customer again = entities.find(Customer.Guest.class, name);
    Bank.SQL.update("UPDATE guest SET points = 2000 WHERE id = ?", name);
    METHODS.lockedTransaction(name, () -> entities.refresh(again));
    METHODS.lockedTransaction(name, () -> again.points = again.bonus + 1);

    assertEquals(21, storedPoints());
  }

  @Test
  void shouldKeepWhatPostLoadHasChangedInAReadOnlyEntity() {
    Customer guest = guestBefore("points = " + (Customer.MAX_POINTS + 1));
    entities.refresh(guest);
    entities.unwrap(Session.class).setReadOnly(guest, true);

    METHODS.lockedTransaction(name, () -> assertEquals(Customer.MAX_POINTS, guest.points));
  }

  @Test
  void shouldAllowAChangeIfTheValuesFromPostLoadStillHold() {
    Customer guest = guestBefore("points = 10");
    guest.wallet.coins++;

    METHODS.lockedTransaction(name, () -> guest.points += guest.bonus + 1);

    assertEquals(11, storedPoints());
  }

  @Test
  void shouldAllowReadingValuesWithoutEqualsOutsideATransaction() {
    var guest = new Customer.Guest();
    guest.id = name;
    METHODS.transaction(() -> entities.persist(guest));
    entities.clear();
    METHODS.locked(name, () -> assertEquals(0, entities.find(Customer.Guest.class, name).total()));
    assertThrows(
        IllegalStateException.class,
        () -> METHODS.locked(name, () -> entities.find(Customer.Guest.class, name).wallet.coins++));
  }

  @Test
  void shouldReadAnEntityAgainWhenTheThreadWaitsForAnAsynchronousLock() throws Exception {
    Account loaded = account();
    depositElsewhere();
    try (var hold = Bank.LOCKS.mutex(name).acquireAsync(Duration.ofMinutes(1)).get()) {
      assertEquals(10, loaded.balance);
      Bank.SQL.update("UPDATE account SET balance = 11 WHERE id = ?", hold.name());
    }
    var both = Bank.LOCKS.multiLock(name, name + "2").tryAcquireAsync().join().orElseThrow();
    both.close();
    assertEquals(11, loaded.balance);
  }

  @Test
  void shouldNotFindADeletedEntityAndRefuseAChangeToIt() {
    Account loaded = account();
    Bank.SQL.update("DELETE FROM account WHERE id = ?", name);

    METHODS.lockedTransaction(name, () -> assertNull(account()));
    assertThrows(
        OptimisticLockingFailureException.class,
        () -> METHODS.lockedTransaction(name, () -> loaded.balance++));
  }

  @Test
  void shouldCheckTheChangesUnderAReleasedLockBeforeTheNextOne() {
    assumeFalse(Bank.MYSQL, "the snapshot is refused");
    Account loaded = account();
    loaded.balance++;
    depositElsewhere();
    var first = Bank.LOCKS.mutex(name).asLock();
    var second = Bank.LOCKS.mutex(name + "2").asLock();
    Runnable batch =
        () -> {
          first.lock();
          try {
            loaded.balance++;
          } finally {
            first.unlock();
          }
          assertThrows(OptimisticLockingFailureException.class, second::lock);
        };

    METHODS.transaction(batch);

    assertEquals(10, Bank.balance(name));
  }

  @Test
  void shouldReadACollectionAgain() {
    String id = Basket.insert(name);
    Basket basket = entities.find(Basket.class, id);
    Bank.SQL.update("INSERT INTO basket_line VALUES (?, ?, ?)", id + "2", id, name);
    METHODS.lockedTransaction(name, () -> assertEquals(2, basket.lines.size()));
  }

  @Test
  void shouldReadAVersionedEntityAgainButLetItsVersionRefuseAChange() {
    var subscriber = new Customer.Subscriber();
    subscriber.id = name;
    METHODS.transaction(() -> entities.persist(subscriber));
    Bank.SQL.update("UPDATE subscriber SET points = 5, version = 9 WHERE id = ?", name);
    METHODS.locked(name, () -> assertEquals(5, subscriber.points));
    assertThrows(
        OptimisticLockingFailureException.class,
        () -> METHODS.lockedTransaction(name, () -> subscriber.points++));
  }

  @Test
  void shouldReadALargeSessionAgainForEveryLock() {
    String prefix = UUID.randomUUID().toString();
    Bank.SQL.batchUpdate(
        "INSERT INTO payment VALUES (?)",
        IntStream.range(0, 5_000).mapToObj(i -> new Object[] {prefix + i}).toList());
    entities
        .createQuery("FROM Payment WHERE id LIKE '" + prefix + "%'", Object.class)
        .getResultList();
    Account loaded = account();
    depositElsewhere();
    METHODS.lockedTransaction(name, () -> loaded.balance++);
    assertEquals(11, Bank.balance(name));

    depositElsewhere();
    METHODS.lockedTransaction(name + "2", () -> assertEquals(10, account().balance++));
    assertEquals(11, Bank.balance(name));
  }

  @Test
  void shouldAllowAChangeAfterTheSameTransactionHasUpdatedTheRow() {
    assumeFalse(Bank.MYSQL, "the snapshot is refused");
    METHODS.transaction(() -> {
      Account loaded = account();
      Bank.SQL.update("UPDATE account SET fee = 2 WHERE id = ?", name);
      loaded.fee = new BigDecimal("2.00");
      METHODS.lockedTransaction(name, () -> loaded.balance++);
    });

    assertEquals(1, Bank.balance(name));
  }

  @Test
  void shouldReadAnEntityAgainUnderTheLock() {
    Account loaded = account();
    depositElsewhere();
    METHODS.fencedTransaction(name, () -> assertEquals(10, loaded.balance));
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
    METHODS.transaction(() -> {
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
