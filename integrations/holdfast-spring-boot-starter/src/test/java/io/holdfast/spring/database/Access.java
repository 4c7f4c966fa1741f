package io.holdfast.spring.database;

import io.holdfast.locks.Hold;
import io.holdfast.spring.CurrentTransaction;
import io.holdfast.spring.ReactiveLocks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A database API. Its steps are Monos, and those of a blocking API run on the subscriber's thread.
 */
enum Access {
  JDBC,
  JPA,
  R2DBC;

  static final ReactiveMethods REACTIVE = Bank.CONTEXT.getBean(ReactiveMethods.class);

  /** Passes a Mono to a blocking method. */
  static Mono<Void> blocking(Consumer<Runnable> method, Mono<Void> work) {
    return Mono.fromRunnable(() -> method.accept(work::block));
  }

  BlockingMethods methods() {
    return this == JPA
        ? Bank.CONTEXT.getBean(Bank.JpaMethods.class)
        : Bank.CONTEXT.getBean(Bank.JdbcMethods.class);
  }

  Mono<Void> transaction(Mono<Void> work) {
    return this == R2DBC
        ? Mono.defer(() -> Bank.CONTEXT.getBean(TransactionalOperator.class).transactional(work))
        : blocking(methods()::transaction, work);
  }

  Mono<Void> newTransaction(Mono<Void> work) {
    return this == R2DBC
        ? REACTIVE.newTransaction(work)
        : blocking(methods()::newTransaction, work);
  }

  Mono<Void> fence() {
    return this == R2DBC ? ReactiveLocks.fence() : Mono.fromRunnable(CurrentTransaction::fence);
  }

  Mono<Void> fence(Hold hold) {
    return this == R2DBC
        ? ReactiveLocks.fence(hold)
        : Mono.fromRunnable(() -> CurrentTransaction.fence(hold));
  }

  Mono<Integer> read(String account) {
    return switch (this) {
      case JDBC -> Mono.fromCallable(() -> Bank.balance(account));
      case JPA -> Mono.fromCallable(() -> Bank.ENTITIES.find(Account.class, account).balance);
      case R2DBC ->
          Bank.REACTIVE_SQL
              .sql("SELECT balance FROM account WHERE id = :id")
              .bind("id", account)
              .map(row -> row.get(0, Integer.class))
              .one();
    };
  }

  /** What an application must do with an unversioned entity that it loaded before the lock. */
  Mono<Void> refresh(String account) {
    return this == JPA
        ? Mono.fromRunnable(() -> Bank.ENTITIES.refresh(Bank.ENTITIES.find(Account.class, account)))
        : Mono.empty();
  }

  /** Sets the balance, and records the caller in the ledger. */
  Mono<Void> write(String account, int balance, int caller) {
    String record = "INSERT INTO ledger VALUES ('%s', %d)".formatted(account, caller);
    String update = "UPDATE account SET balance = %d WHERE id = '%s'".formatted(balance, account);
    return switch (this) {
      case JDBC ->
          Mono.fromRunnable(() -> Bank.SQL.update(update))
              .then(Mono.fromRunnable(() -> Bank.SQL.update(record)));
      case JPA ->
          Mono.fromRunnable(() -> {
            Bank.ENTITIES.find(Account.class, account).balance = balance;
            Bank.SQL.update(record);
          });
      case R2DBC -> Bank.REACTIVE_SQL.sql(update).then().then(Bank.REACTIVE_SQL.sql(record).then());
    };
  }

  Mono<Void> increment(String account, int caller) {
    return read(account)
        .flatMap(balance -> pause(Duration.ofMillis(5)).then(write(account, balance + 1, caller)));
  }

  Mono<Void> pause(Duration time) {
    return Mono.defer(() ->
        await(
            new CompletableFuture<Void>()
                .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)));
  }

  /** A blocking wait ignores interrupts, as a socket read does. */
  Mono<Void> await(CompletableFuture<Void> event) {
    return this == R2DBC
        ? Mono.fromFuture(event, true).publishOn(Schedulers.boundedElastic())
        : Mono.fromRunnable(() -> {
          event.join();
          Thread.interrupted();
        });
  }

  /** Runs a step once the transaction's commit has begun. */
  Mono<Void> duringCommit(Mono<Void> step) {
    if (this == R2DBC) {
      return org.springframework.transaction.reactive.TransactionSynchronizationManager
          .forCurrentTransaction()
          .doOnNext(manager ->
              manager.registerSynchronization(
                  new org.springframework.transaction.reactive.TransactionSynchronization() {
                    @Override
                    public Mono<Void> beforeCommit(boolean readOnly) {
                      return step;
                    }
                  }))
          .then();
    }
    return Mono.fromRunnable(() ->
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void beforeCommit(boolean readOnly) {
                step.block();
              }
            }));
  }
}
