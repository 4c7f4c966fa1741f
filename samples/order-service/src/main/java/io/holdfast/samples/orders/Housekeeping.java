package io.holdfast.samples.orders;

import io.holdfast.schedule.Job;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.LeaderOnly;
import io.holdfast.spring.LeadershipEvent;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Background work that only one instance does. */
@Component
class Housekeeping {
  @Scheduled(fixedRate = 500)
  @LeaderOnly
  void expireCarts() {
    System.out.println("expiring carts in term " + CurrentToken.get());
  }

  @EventListener
  void elected(LeadershipEvent.Granted event) {
    System.out.println("elected for term " + event.term().epoch());
  }

  @Bean
  Job invoices() {
    return Job.every(
        "invoices",
        Duration.ofSeconds(1),
        run -> System.out.println("invoicing " + run.scheduled()));
  }
}
