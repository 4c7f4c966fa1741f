package io.holdfast.spring.billing;

import io.holdfast.spring.DistributedLock;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The service that the testing guide tests. */
class Payments {
  /** Stands for a payment provider. */
  interface Gateway {
    void charge(long customer) throws InterruptedException;
  }

  private final JdbcTemplate jdbc;
  private final Gateway gateway;

  Payments(JdbcTemplate jdbc, Gateway gateway) {
    this.jdbc = jdbc;
    this.gateway = gateway;
  }

  @DistributedLock(name = "customer:#{#customer}", timeout = "200ms", fenced = true)
  @Transactional
  public void pay(long customer) throws InterruptedException {
    jdbc.update("INSERT INTO payment (customer) VALUES (?)", customer);
    gateway.charge(customer);
  }
}
