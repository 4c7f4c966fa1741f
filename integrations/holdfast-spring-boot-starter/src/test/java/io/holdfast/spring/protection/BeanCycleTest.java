package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.spring.Applications;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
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
import org.springframework.transaction.annotation.Transactional;

/** Beans in a cycle whose scheduled methods their proxy would break or change. */
@Timeout(60)
@Tag("extended")
class BeanCycleTest {
  private static final String LEAP_DAY = "0 0 0 29 2 *";
  private static final String CYCLES = "spring.main.allow-circular-references=true";

  static class Cyclic {
    @Autowired Cyclic self;

    @Scheduled(cron = LEAP_DAY)
    @LeaderOnly
    void send() {}
  }

  static class WithPrivateTask extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    @SuppressWarnings("UnusedMethod") // Spring calls it.
    private void tick() {}
  }

  static class WithFinalTask extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    final void tick() {}
  }

  @Transactional(readOnly = true)
  static class WithTransaction extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    void tick() {}
  }

  @RolesAllowed("clerk")
  static class WithSecurity extends Cyclic {
    @Scheduled(cron = LEAP_DAY)
    void tick() {}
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
  void shouldRefuseABeanThatSpringAbandons() {
    String message =
        Applications.refusal(() -> Applications.start(Mailer.class, Applications.MEMORY, CYCLES));

    assertTrue(
        message.contains("send() would run unprotected") && message.contains("@Lazy"), message);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        WithPrivateTask.class,
        WithFinalTask.class,
        WithTransaction.class,
        WithSecurity.class
      })
  void shouldRefuseTheBean(Class<?> bean) {
    String sources = "spring.main.sources=" + bean.getName();

    String message =
        Applications.refusal(
            () -> Applications.start(Shop.class, Applications.MEMORY, sources, CYCLES));

    assertTrue(message.matches(".*send.. would run unprotected.* tick.*to a new bean.*"), message);
  }
}
