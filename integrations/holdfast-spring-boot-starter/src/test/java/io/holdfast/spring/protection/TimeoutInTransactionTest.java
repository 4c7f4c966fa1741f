package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.LockTimeoutException;
import io.holdfast.locks.Locks;
import io.holdfast.spring.Applications;
import io.holdfast.spring.DistributedLock;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(60)
@Tag("extended")
class TimeoutInTransactionTest {
  static class Seats {
    @DistributedLock(name = "seats", timeout = "1s")
    @Transactional
    public void reserve() {}
  }

  @Import({Database.class, Seats.class})
  static class Booking {}

  @Test
  void shouldNameThePoolOnlyIfTheCallerHoldsAConnection() throws Exception {
    try (var context = Applications.start(Booking.class, Applications.MEMORY);
        var rival = Locks.on(context.getBean(KeyValueStore.class))) {
      rival.mutex("seats").acquire(Duration.ofSeconds(20));
      Seats seats = context.getBean(Seats.class);
      var caller = new TransactionTemplate(context.getBean(DataSourceTransactionManager.class));

      var outside = assertThrows(LockTimeoutException.class, seats::reserve);
      var inside =
          assertThrows(
              LockTimeoutException.class,
              () -> caller.executeWithoutResult(status -> seats.reserve()));

      assertFalse(outside.getMessage().contains("connection pool"), outside.getMessage());
      assertTrue(inside.getMessage().contains("connection pool"), inside.getMessage());
      assertTrue(inside.isBusy());
      assertEquals("seats", inside.lock());
      assertEquals(Duration.ofSeconds(1), inside.timeout());
    }
  }
}
