package io.holdfast.spring.database;

import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** Runs a Mono under each combination of annotations. */
@Qualifier("r2dbc")
class ReactiveMethods {
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public Mono<Void> newTransaction(Mono<Void> work) {
    return work;
  }

  @Transactional(propagation = Propagation.NESTED, noRollbackFor = RuntimeException.class)
  public Mono<Void> savepoint(Mono<Void> work) {
    return work;
  }

  @DistributedLock("#{#name}")
  @Transactional(noRollbackFor = Throwable.class)
  public Mono<Void> committedOnFailure(String name, Mono<Void> work) {
    return work;
  }

  @DistributedLock("#{#name}")
  public <T> Mono<T> locked(String name, Mono<T> work) {
    return work;
  }

  @DistributedLock("#{#name}")
  @Transactional
  public Mono<Void> lockedTransaction(String name, Mono<Void> work) {
    return work;
  }

  @DistributedLock(name = "#{#name}", fenced = true)
  @Transactional
  public Mono<Void> fencedTransaction(String name, Mono<Void> work) {
    return work;
  }

  @DistributedLock(name = "#{#name}", fenced = true)
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public Mono<Void> fencedNewTransaction(String name, Mono<Void> work) {
    return work;
  }

  /** {@link Bank.Retries} subscribes again, inside the lock and outside the transaction. */
  @DistributedLock(name = "#{#name}", fenced = true)
  @Transactional
  public Mono<Void> retried(String name, Mono<Void> work) {
    return work;
  }

  @LeaderOnly
  @Transactional
  public Mono<Void> leaderTransaction(Mono<Void> work) {
    return work;
  }

  @LeaderOnly(fenced = true)
  @Transactional
  public Mono<Void> fencedLeaderTransaction(Mono<Void> work) {
    return work;
  }
}
