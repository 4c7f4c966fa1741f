package io.holdfast.spring.database;

import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Runs work under each combination of annotations. A subclass selects the transaction manager. */
class BlockingMethods {
  @Transactional
  public void transaction(Runnable work) {
    work.run();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void newTransaction(Runnable work) {
    work.run();
  }

  @DistributedLock("#{#name}")
  public void locked(String name, Runnable work) {
    work.run();
  }

  @DistributedLock(name = "#{#name}", async = true)
  public CompletableFuture<Void> lockedStage(String name, Supplier<CompletableFuture<Void>> work) {
    return work.get();
  }

  @DistributedLock("#{#name}")
  @Transactional
  public void lockedTransaction(String name, Runnable work) {
    work.run();
  }

  @DistributedLock(name = "#{#name}", fenced = true)
  @Transactional
  public void fencedTransaction(String name, Runnable work) {
    work.run();
  }

  @DistributedLock(name = "#{#name}", fenced = true)
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void fencedNewTransaction(String name, Runnable work) {
    work.run();
  }

  @LeaderOnly
  @Transactional
  public void leaderTransaction(Runnable work) {
    work.run();
  }

  @LeaderOnly(fenced = true)
  @Transactional
  public void fencedLeaderTransaction(Runnable work) {
    work.run();
  }
}
