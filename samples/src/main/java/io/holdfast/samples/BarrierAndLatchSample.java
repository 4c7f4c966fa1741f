package io.holdfast.samples;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.CyclicBarrier;
import io.holdfast.locks.Latch;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MultiHold;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Coordinates three clients that transfer money in a circle. A barrier starts them together, a
 * multi-lock protects each transfer, and a latch signals completion.
 */
public final class BarrierAndLatchSample {
  private static final List<String> ACCOUNTS = List.of("anna", "ben", "cleo");
  private static final int TRANSFERS = 5;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private BarrierAndLatchSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws Exception {
    try (var node = HoldfastNode.builder().memory().start()) {
      var bank = new Bank();
      System.out.println("all transfers are done: " + run(node.store(), bank));
      System.out.println("balances: " + bank.balances());
    }
  }

  static boolean run(KeyValueStore store, Bank bank)
      throws InterruptedException, ExecutionException {
    var depositors = Executors.newFixedThreadPool(ACCOUNTS.size());
    try (var locks = Locks.on(store)) {
      List<Future<?>> work = new ArrayList<>();
      for (int i = 0; i < ACCOUNTS.size(); i++) {
        String from = ACCOUNTS.get(i);
        String to = ACCOUNTS.get((i + 1) % ACCOUNTS.size());
        work.add(
            depositors.submit(() -> {
              depositor(store, bank, from, to);
              return null;
            }));
      }
      boolean done = closeBooks(locks);
      for (var each : work) {
        each.get();
      }
      return done;
    } finally {
      depositors.shutdown();
    }
  }

  private static void depositor(KeyValueStore store, Bank bank, String from, String to)
      throws InterruptedException {
    try (var locks = Locks.on(store)) {
      CyclicBarrier opening = locks.cyclicBarrier("opening", ACCOUNTS.size());
      opening.await(TIMEOUT);
      for (int i = 0; i < TRANSFERS; i++) {
        transfer(locks, bank, from, to);
      }
      locks.latch("books", ACCOUNTS.size()).countDown(from);
    }
  }

  private static void transfer(Locks locks, Bank bank, String from, String to)
      throws InterruptedException {
    try (MultiHold both = locks.multiLock(from, to).acquire(TIMEOUT)) {
      bank.add(from, -10, both.token(from));
      bank.add(to, 10, both.token(to));
    }
  }

  private static boolean closeBooks(Locks locks) throws InterruptedException {
    Latch books = locks.latch("books", ACCOUNTS.size());
    boolean done = books.await(TIMEOUT);
    books.delete();
    return done;
  }

  /** Account balances that each reject stale fencing tokens. Thread-safe. */
  static final class Bank {
    private final Map<String, Integer> balances = new HashMap<>();
    private final Map<String, FencingToken> highest = new HashMap<>();

    synchronized void add(String account, int amount, FencingToken token) {
      var before = highest.put(account, token);
      if (before != null && before.isAfter(token)) {
        throw new IllegalStateException("token " + token + " is older than " + before);
      }
      balances.merge(account, amount, Integer::sum);
    }

    synchronized Map<String, Integer> balances() {
      return Map.copyOf(balances);
    }
  }
}
