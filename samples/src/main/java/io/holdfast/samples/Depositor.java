package io.holdfast.samples;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.MutexHandle;
import io.holdfast.testkit.simulation.ClientScheduler;
import io.holdfast.testkit.simulation.VirtualScheduler;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * Deposits into an account with a read-modify-write under a mutex. Confined to the simulation
 * thread.
 */
final class Depositor {
  private final String name;
  private final ClientScheduler process;
  private final Locks locks;
  private final Account account;
  private boolean aboutToWrite;

  Depositor(String name, KeyValueStore store, VirtualScheduler time, Account account) {
    this.name = name;
    this.process = time.client(name);
    this.account = account;
    this.locks =
        Locks.on(
            store,
            LocksOptions.on(process)
                .owner(name)
                .leaseTtl(Duration.ofSeconds(10))
                .random(new SplittableRandom(name.hashCode())));
  }

  /** Returns the scheduler of this simulated process. */
  ClientScheduler process() {
    return process;
  }

  /** Returns whether it has checked its lock and is about to write. */
  boolean isAboutToWrite() {
    return aboutToWrite;
  }

  /** Adds {@code amount}, retrying if the write is rejected, and yields the new balance. */
  CompletableFuture<Long> deposit(long amount) {
    return locks
        .mutex("account")
        .acquireAsync(Duration.ofMinutes(5))
        .thenCompose(held -> addTo(account.read(held.token()), amount, held));
  }

  private CompletableFuture<Long> addTo(long balance, long amount, MutexHandle held) {
    say("holds the mutex with token " + held.token().revision() + " and reads " + balance);
    // The mutex is held now, but no check can tell whether it will be when the write arrives.
    aboutToWrite = held.held();
    return CompletableFuture.supplyAsync(() -> write(balance + amount, held.token()), process)
        .thenCompose(taken -> held.releaseAsync().thenApply(outcome -> taken))
        .thenCompose(
            taken -> taken ? CompletableFuture.completedFuture(balance + amount) : deposit(amount));
  }

  private boolean write(long newBalance, FencingToken token) {
    aboutToWrite = false;
    boolean taken = account.write(newBalance, token);
    say("writes " + newBalance + (taken ? "" : ": refused, its token is too old"));
    return taken;
  }

  private void say(String what) {
    System.out.println("  " + name + " " + what);
  }
}
