package io.holdfast.spring.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.fencing.StaleTokenException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** A fenced transaction whose {@code TRUNCATE} has committed, and so has released the fence. */
@Timeout(60)
@Tag("G49")
class ImplicitCommitTest {
  @ParameterizedTest
  @EnumSource
  void shouldFailIfANewerHolderHasPassedTheFenceSince(Access access) {
    assumeTrue(Bank.H2 || Bank.MYSQL, "PostgreSQL does not commit implicitly");
    String name = "truncated:" + access;
    String truncate = "TRUNCATE TABLE holdfast_staging";
    Bank.open(name);
    Bank.SQL.execute("CREATE TABLE IF NOT EXISTS holdfast_staging (id INT)");
    String newer = new FencingToken(Long.MAX_VALUE, 1).toString();
    Runnable overtake =
        () ->
            Bank.SQL.update("UPDATE holdfast_fence SET fence = ? WHERE resource = ?", newer, name);
    Mono<Void> work =
        (access == Access.R2DBC
                ? Bank.REACTIVE_SQL.sql(truncate).then()
                : Mono.<Void>fromRunnable(() -> Bank.SQL.execute(truncate)))
            .then(Mono.defer(() -> access.await(CompletableFuture.runAsync(overtake))))
            .then(access.increment(name, 0));
    Mono<Void> call =
        access == Access.R2DBC
            ? Access.REACTIVE.fencedTransaction(name, work)
            : Access.blocking(task -> access.methods().fencedTransaction(name, task), work);

    RuntimeException failure = assertThrows(RuntimeException.class, call::block);
    if (access == Access.R2DBC && Bank.MYSQL) {
      assertTrue(failure.getMessage().contains("ReactiveLocks.fence()"), failure::toString);
    } else {
      assertInstanceOf(StaleTokenException.class, failure);
      assertEquals(0, Bank.balance(name));
    }
    Bank.SQL.execute("DROP TABLE holdfast_staging");
  }
}
