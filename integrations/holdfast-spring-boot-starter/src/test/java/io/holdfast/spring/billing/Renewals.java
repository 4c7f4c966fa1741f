package io.holdfast.spring.billing;

import io.holdfast.schedule.Job;
import io.holdfast.spring.CurrentTransaction;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** The nightly job of the Spring guide. */
class Renewals {
  @Bean
  Job renewSubscriptions(TransactionTemplate transaction, JdbcTemplate jdbc) {
    Job job =
        Job.cron(
            "renewals",
            "0 3 * * *",
            ZoneOffset.UTC,
            run ->
                transaction.executeWithoutResult(status -> {
                  CurrentTransaction.fence();
                  var day = LocalDate.ofInstant(run.scheduled(), ZoneOffset.UTC);
                  jdbc.update(
                      """
                      INSERT INTO invoice (customer, billed) SELECT customer, ? FROM subscription
                      WHERE customer NOT IN (SELECT customer FROM invoice WHERE billed = ?)\
                      """,
                      day,
                      day);
                }));
    return job.retrying(5, Duration.ofMinutes(1)).startingDeadline(Duration.ofHours(6));
  }
}
