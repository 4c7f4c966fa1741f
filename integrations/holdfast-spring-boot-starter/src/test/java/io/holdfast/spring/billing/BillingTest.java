package io.holdfast.spring.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.doAnswer;

import io.holdfast.junit.HoldfastTest;
import io.holdfast.junit.HoldfastTime;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.spring.internal.HoldfastAutoConfiguration;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests an application as the testing guide does, on the store and clock of its beans. */
@Tag("extended")
@Timeout(120)
@DirtiesContext
@TestPropertySource(
    properties = {
      "spring.application.name=billing",
      "spring.main.web-application-type=none",
      "holdfast.embedded.shared=true",
      "holdfast.locks.bucket=billing-locks",
      "spring.config.import=optional:holdfast:billing-settings"
    })
@SpringBootTest
@HoldfastTest
class BillingTest {
  @Autowired Payments payments;
  @Autowired JdbcTemplate jdbc;
  @MockitoBean Payments.Gateway gateway;

  @Test
  void shouldRollBackAPaymentThatLosesItsLock(HoldfastTime time) throws Exception {
    doAnswer(
            call -> {
              time.pause(Duration.ofMinutes(1));
              return null;
            })
        .when(gateway)
        .charge(42);

    assertThrows(LockLostException.class, () -> payments.pay(42));

    assertEquals(0, jdbc.queryForObject("SELECT COUNT(*) FROM payment", Integer.class));
  }

  @Test
  void shouldBillEachOfThirtyNights(HoldfastTime time) throws Exception {
    jdbc.update("INSERT INTO subscription (customer) VALUES (42)");

    time.advance(Duration.ofDays(30));

    assertEquals(30, jdbc.queryForObject("SELECT COUNT(*) FROM invoice", Integer.class));
  }

  @Test
  void shouldRetryANightWhoseTransactionFailed(HoldfastTime time, @Autowired Jobs jobs)
      throws Exception {
    jdbc.update("INSERT INTO subscription (customer) VALUES (42), (42)");
    jobs.trigger("renewals");
    time.advance(Duration.ofSeconds(50));
    Run failed = jobs.status("renewals").runs().getFirst();
    assertEquals(Run.Outcome.FAILED, failed.outcome());

    jdbc.update("DELETE FROM subscription LIMIT 1");
    time.advance(Duration.ofMinutes(1));

    Run retried = jobs.status("renewals").runs().getFirst();
    assertEquals(Run.Outcome.SUCCEEDED, retried.outcome());
    assertEquals(failed.scheduled(), retried.scheduled());
    assertEquals(1, jdbc.queryForObject("SELECT COUNT(*) FROM invoice", Integer.class));
  }

  @Test
  void shouldFollowSettingsThroughSkippedDays(
      KeyValueStore store, HoldfastTime time, @Autowired Environment settings) throws Exception {
    var bucket = store.bucket("billing-settings");
    time.advance(Duration.ofDays(5));

    bucket.put("fee", "3");
    time.advance(Duration.ofMinutes(1));

    assertEquals("3", settings.getProperty("fee"));
  }

  @Nested
  class WithALockOfTheTest {
    @Test
    void shouldMakeAPaymentWaitForIt(Locks locks) throws Exception {
      try (var held = locks.mutex("customer:42").acquire(Duration.ofSeconds(10))) {
        assertThrows(LockTimeoutException.class, () -> payments.pay(42));
        assertTrue(held.held());
      }

      payments.pay(42);

      assertEquals(Map.of("CUSTOMER", 42L), jdbc.queryForMap("SELECT * FROM payment"));
    }
  }

  @BeforeEach
  void emptyTables() {
    jdbc.execute("DELETE FROM payment; DELETE FROM invoice; DELETE FROM subscription");
  }

  @SpringBootConfiguration
  @ImportAutoConfiguration(HoldfastAutoConfiguration.class)
  @EnableTransactionManagement
  @Import({Payments.class, Renewals.class})
  static class Application {
    @Bean
    DataSource database() {
      var database =
          new EmbeddedDatabaseBuilder()
              .setType(EmbeddedDatabaseType.H2)
              .generateUniqueName(true)
              .addScript("io/holdfast/spring/fence.sql")
              .build();
      new JdbcTemplate(database)
          .execute(
              """
              CREATE TABLE payment (customer BIGINT);
              CREATE TABLE subscription (customer BIGINT);
              CREATE TABLE invoice (customer BIGINT, billed DATE, PRIMARY KEY (customer, billed))\
              """);
      return database;
    }

    @Bean
    JdbcTemplate jdbc(DataSource database) {
      return new JdbcTemplate(database);
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource database) {
      return new JdbcTransactionManager(database);
    }

    @Bean
    TransactionTemplate transaction(JdbcTransactionManager manager) {
      return new TransactionTemplate(manager);
    }
  }
}
