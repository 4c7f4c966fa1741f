package io.holdfast.spring.internal.reactive;

import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.hold.TakenFence;
import io.holdfast.spring.internal.transaction.BusyConnections;
import io.holdfast.spring.internal.transaction.BusyConnections.Activity;
import io.holdfast.spring.internal.transaction.SuspendedFence;
import io.holdfast.spring.internal.transaction.SuspendedFence.Location;
import io.holdfast.spring.internal.transaction.SuspendedFence.LockSearch;
import io.r2dbc.spi.Connection;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.R2dbcException;
import io.r2dbc.spi.Wrapped;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.springframework.r2dbc.connection.SingleConnectionFactory;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.reactive.TransactionSynchronization;
import reactor.core.publisher.Mono;

/** Checks the fence of a suspended R2DBC transaction for those that rely on it. Thread-safe. */
final class R2dbcSuspendedFence {
  private static final Duration IDLE_POLL = Duration.ofMillis(2);
  private static final int IDLE_POLLS = 100;
  private static final Duration ANSWER_WAIT = Duration.ofMillis(100);

  private final LockSearch search = new LockSearch();

  private final SuspendedFence rule;
  private final FencedSession session;
  private final Connection connection;
  private final DatabaseClient suspended;
  private final DatabaseClient current;
  private final String product;
  private final Grant grant;

  /** The latest query, and its result if that came in time. */
  private CompletableFuture<?> query = CompletableFuture.completedFuture(null);

  private Mono<Location> answer = Mono.empty();
  private volatile boolean wasBusy;

  R2dbcSuspendedFence(TakenFence fence, ConnectionFactory database, Grant grant) {
    this.session = (FencedSession) fence.connection;
    this.connection = session.holder.getConnection();
    this.rule = new SuspendedFence(fence.transaction, grant);
    this.suspended =
        DatabaseClient.create(
            new SingleConnectionFactory(connection, database.getMetadata(), true));
    this.current = DatabaseClient.create(database);
    this.product = database.getMetadata().getName();
    this.grant = grant;
  }

  /** Emits whether the pipeline's transaction relies on the fence, and so needs none of its own. */
  Mono<Boolean> tryRelyOn() {
    return check(there -> locate(current).flatMap(here -> compare(there, here)))
        .delayUntil(
            inPlace -> inPlace ? ContextTransactions.register(new CommitCheck(this)) : Mono.empty())
        .doOnNext(inPlace -> grant.check());
  }

  /** A deadlock, DDL or a rollback to a savepoint may have released the fence. */
  private Mono<Boolean> compare(Location there, Location here) {
    return there.equals(here) && !R2dbcTransactionFence.hasLeftTransaction(connection)
        ? new R2dbcTransactionFence(suspended, session, product, grant, false).repeat()
        : Mono.just(false);
  }

  /** Emits whether the fence is in place. */
  private Mono<Boolean> check(Function<Location, Mono<Boolean>> ifAlive) {
    if (activity() == Activity.UNKNOWN) {
      return checkFromOutside();
    }
    return awaitIdle()
        .then(Mono.defer(this::ask))
        .map(ifAlive)
        .onErrorResume(failure -> Mono.just(checkAfter(failure)))
        .defaultIfEmpty(checkFromOutside())
        .flatMap(next -> next);
  }

  private Mono<Boolean> checkFromOutside() {
    return Mono.defer(() -> session.isSeenBy(current));
  }

  /**
   * MariaDB's driver still looks busy just after a result has ended. Waits once for each result.
   */
  private Mono<Void> awaitIdle() {
    return Mono.fromSupplier(() -> wasBusy || !mayMixResults())
        .filter(done -> done)
        .repeatWhenEmpty(
            attempts -> attempts.take(IDLE_POLLS).concatMap(attempt -> Mono.delay(IDLE_POLL)))
        .then();
  }

  /** Sends one query at a time, so that a long result delays only the first transaction. */
  private synchronized Mono<Location> ask() {
    if (query.isDone()) {
      wasBusy = mayMixResults();
      if (wasBusy) {
        return Mono.empty();
      }
      CompletableFuture<Location> sent = locate(suspended).toFuture();
      query = sent;
      // A query waits behind an unread result, whose reader may wait for the current transaction.
      answer = Mono.fromFuture(sent, true).timeout(ANSWER_WAIT, Mono.empty()).cache();
    }
    return answer;
  }

  private boolean mayMixResults() {
    return activity() != Activity.IDLE;
  }

  /** Other drivers than MariaDB's count as idle, because they queue a query safely. */
  private Activity activity() {
    Object driver = connection;
    while (driver instanceof Wrapped<?> wrapper && wrapper.unwrap() instanceof Connection inner) {
      driver = inner;
    }
    return connection.getMetadata().getClass().getName().startsWith("org.mariadb.")
        ? BusyConnections.ofMariaDb(driver)
        : Activity.IDLE;
  }

  private Mono<Boolean> checkAfter(Throwable failure) {
    if (failure.getCause() instanceof R2dbcException cause
        && SuspendedFence.mayStillLock(cause.getSqlState())) {
      return suspended
          .sql(search.label())
          .then()
          .onErrorComplete()
          .then(current.sql(search.query()).fetch().one().hasElement());
    }
    rule.ended(failure);
    return Mono.just(false);
  }

  private Mono<Location> locate(DatabaseClient client) {
    return client
        .sql(Location.query(product).orElseThrow())
        .map(
            row -> new Location(row.get(0, String.class), String.valueOf(row.get(1, String.class))))
        .one();
  }

  /** Spring keeps equal synchronizations only once. */
  private record CommitCheck(R2dbcSuspendedFence fence) implements TransactionSynchronization {
    @Override
    public Mono<Void> beforeCommit(boolean readOnly) {
      return fence
          .check(there -> Mono.just(true))
          .flatMap(inPlace ->
              Mono.fromRunnable(() -> {
                fence.rule.checkCommit(inPlace);
                fence.grant.check();
              }));
    }
  }
}
