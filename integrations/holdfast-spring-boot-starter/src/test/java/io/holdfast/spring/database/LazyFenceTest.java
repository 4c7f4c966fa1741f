package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.StaleTokenException;
import io.holdfast.spring.CurrentTransaction;
import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Fences on a lazy routing data source, whose tenant is selected after the fence. */
@Timeout(60)
@Tag("G49")
class LazyFenceTest {
  private final String name = "lazy:" + UUID.randomUUID();
  private final TransactionTemplate transactions = new TransactionTemplate(Managers.LAZY);

  @BeforeEach
  void openAccount() {
    Bank.open(name);
    transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
  }

  private static void asTenant(Runnable work) {
    Managers.TENANT.set("bank");
    try {
      work.run();
    } finally {
      Managers.TENANT.remove();
    }
  }

  private void deposit() {
    asTenant(() -> Managers.LAZY_SQL.update("UPDATE account SET balance = 1 WHERE id = ?", name));
  }

  private void fenced(TransactionTemplate template, Runnable work) {
    template.executeWithoutResult(status -> {
      CurrentTransaction.fence();
      work.run();
    });
  }

  private void locked(Runnable work) {
    Access.JDBC.methods().locked(name, work);
  }

  private void assertFencedInTheTenantsDatabase() {
    String rows = "SELECT COUNT(*) FROM holdfast_fence WHERE resource = ?";
    assertEquals(1, Bank.balance(name));
    assertEquals(1, Bank.SQL.queryForObject(rows, Integer.class, name));
    assertEquals(0, Managers.SECOND_SQL.queryForObject(rows, Integer.class, name));
  }

  @Test
  void shouldFenceTheDatabaseThatANestedTransactionSelects() {
    locked(() -> fenced(transactions, () -> fenced(transactions, this::deposit)));
    assertFencedInTheTenantsDatabase();
  }

  @Test
  void shouldFenceTheDatabaseOfHibernatesFirstStatement() {
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(Managers.LAZY_SQL.getDataSource());
    factory.setPackagesToScan(Account.class.getPackageName());
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    asTenant(factory::afterPropertiesSet);
    try {
      var jpa =
          new TransactionTemplate(Managers.bean(new JpaTransactionManager(factory.getObject())));
      EntityManager entities =
          SharedEntityManagerCreator.createSharedEntityManager(factory.getObject());
      locked(() -> fenced(jpa, () -> asTenant(() -> entities.find(Account.class, name).balance++)));
    } finally {
      factory.destroy();
    }
    assertFencedInTheTenantsDatabase();
  }

  @Test
  void shouldNotCommitIfTheApplicationIgnoresAStaleToken() {
    String newer = new FencingToken(Long.MAX_VALUE, 1).toString();
    Bank.SQL.update("INSERT INTO holdfast_fence VALUES (?, ?)", name, newer);
    Runnable work =
        () -> {
          assertThrows(StaleTokenException.class, this::deposit);
          assertThrows(StaleTokenException.class, this::deposit);
        };
    assertThrows(StaleTokenException.class, () -> locked(() -> fenced(transactions, work)));
    assertEquals(0, Bank.balance(name));
  }

  @Test
  void shouldNotCommitIfAnEarlierReferenceHasBypassedTheFence() {
    Runnable work =
        () -> {
          Connection early = DataSourceUtils.getConnection(Managers.LAZY_SQL.getDataSource());
          CurrentTransaction.fence();
          var sql = new JdbcTemplate(new SingleConnectionDataSource(early, true));
          asTenant(() -> sql.update("UPDATE account SET balance = 1 WHERE id = ?", name));
        };
    assertThrows(
        IllegalStateException.class,
        () -> locked(() -> transactions.executeWithoutResult(status -> work.run())));
    assertEquals(0, Bank.balance(name));
  }
}
