package io.holdfast.samples.orders;

import io.holdfast.spring.Partitioned;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Sends each tenant's messages in order, from one instance at a time. */
@Component
class OutboxRelay {
  private final JdbcTemplate jdbc;

  OutboxRelay(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  public List<String> tenants() {
    return jdbc.queryForList("SELECT name FROM tenant", String.class);
  }

  @Partitioned(set = "outbox", partitions = "tenants()", fenced = true)
  @Transactional
  public boolean relay(String tenant) {
    String oldest = "SELECT id FROM outbox WHERE tenant = ? ORDER BY id LIMIT 100";
    List<Long> batch = jdbc.queryForList(oldest, Long.class, tenant);
    for (long id : batch) {
      System.out.println("sending message " + id + " of " + tenant);
      jdbc.update("DELETE FROM outbox WHERE id = ?", id);
    }
    return !batch.isEmpty();
  }
}
