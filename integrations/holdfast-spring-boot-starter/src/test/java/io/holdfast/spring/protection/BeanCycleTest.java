package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.spring.Applications;
import io.holdfast.spring.CapturedLog;
import io.holdfast.spring.DistributedLock;
import jakarta.annotation.security.RolesAllowed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Beans in a cycle whose scheduled methods their proxy would break or change. */
@Timeout(60)
@Tag("extended")
class BeanCycleTest {
  private static final String LEAP_DAY = "0 0 0 29 2 *";

  static class Cyclic {
    @Autowired Cyclic self;
    int runs;

    @Scheduled(cron = LEAP_DAY)
    @DistributedLock("invoices")
    void send() {
      assertFalse(TransactionSynchronizationManager.isActualTransactionActive());
      runs++;
    }

    int runs() {
      return runs;
    }
  }

  static class WithPrivateTask extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    @SuppressWarnings("UnusedMethod") // Spring calls it.
    private void tick() {
      runs++;
    }
  }

  static class WithFinalTask extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    final void tick() {
      runs++;
    }
  }

  @Transactional(readOnly = true)
  static class WithTransaction extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    void tick() {
      send();
    }
  }

  @RolesAllowed("clerk")
  static class WithSecurity extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    void tick() {
      runs++;
    }
  }

  @EnableScheduling
  @Import(Database.class)
  static class Shop {}

  static class WithAsync {
    @Autowired WithAsync self;

    @DistributedLock("invoices")
    void send() {}

    @Async
    void mail() {}
  }

  @EnableAsync
  @Import(WithAsync.class)
  static class Mailer {}

  @Test
  void shouldWarnIfSpringAbandonsTheBean() {
    try (var log = new CapturedLog()) {
      Applications.start(
              Mailer.class, Applications.MEMORY, "spring.main.allow-circular-references=true")
          .close();

      assertEquals(1, log.count("send() may run unprotected", "Break the cycle"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        WithPrivateTask.class,
        WithFinalTask.class,
        WithTransaction.class,
        WithSecurity.class
      })
  void shouldLeaveTheBeanAsItIsAndLogOneError(Class<?> bean) {
    try (var log = new CapturedLog();
        var context =
            Applications.start(
                Shop.class,
                Applications.MEMORY,
                "spring.main.sources=" + bean.getName(),
                "spring.main.allow-circular-references=true")) {
      context
          .getBean(ScheduledTaskHolder.class)
          .getScheduledTasks()
          .forEach(each -> each.getTask().getRunnable().run());

      assertEquals(2, context.getBean(Cyclic.class).runs());
      assertEquals(1, log.count("runs unprotected"));
      assertEquals(1, log.count("ERROR", "send() runs unprotected", "tick", "to a new bean"));
    }
  }
}
