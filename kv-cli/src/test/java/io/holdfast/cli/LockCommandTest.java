package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.locks.LockStatus.Holder;
import io.holdfast.locks.Locks;
import io.holdfast.locks.MutexHandle;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the output and exit codes of the commands that inspect locks. */
@Timeout(60)
@Tag("extended")
class LockCommandTest {
  private static final Duration LONG = Duration.ofSeconds(50);

  private final CommandsOnAServer lock = new CommandsOnAServer("lock");
  private final Locks locks = Locks.on(lock.store(), options -> options.owner("shop-1"));

  @AfterEach
  void stop() {
    locks.close();
    lock.close();
  }

  @Test
  void shouldListLocksAndEvictAHolder() throws Exception {
    assertEquals("", lock.done("ls"));
    MutexHandle held = locks.mutex("orders").acquire(LONG);

    String line = lock.done("ls");
    assertTrue(line.startsWith("orders "), line);
    assertTrue(line.contains("shop-1 on ") && line.contains(held.token().toString()), line);
    assertTrue(line.endsWith(", 0 waiting\n"), line);

    assertEquals("shop-1 no longer holds 'orders'\n", lock.done("evict", "orders"));
    held.lost().toCompletableFuture().get();
    assertEquals("", lock.done("ls"));
    lock.refused(ExitCode.REFUSED, "nobody holds lock 'orders'", "evict", "orders");
  }

  @Test
  void shouldFindALockInAnyBucketButNoLeadership() throws Exception {
    try (var billing =
            Locks.on(
                lock.store(), options -> options.bucket("locks-billing").application("billing"));
        var elections =
            Locks.on(lock.store(), options -> options.bucket("votes").purpose("election"));
        var _ = billing.mutex("customer:42").acquire(LONG);
        var _ = elections.mutex("leader").acquire(LONG)) {
      String origin =
          " (application billing, thread " + Thread.currentThread().getName() + ") holds it";
      for (String printed : List.of(lock.done("why", "customer:42"), lock.done("ls"))) {
        assertTrue(printed.startsWith("customer:42 in bucket locks-billing"), printed);
        assertTrue(printed.contains(origin) && !printed.contains("leader"), printed);
      }
      for (String json :
          List.of(lock.done("why", "customer:42", "--json"), lock.done("ls", "--json"))) {
        assertTrue(json.contains("\"bucket\":\"locks-billing\""), json);
        assertTrue(json.contains("\"application\":\"billing\""), json);
      }
      assertTrue(lock.done("why", "other").endsWith("\nbuckets searched: locks-billing, votes\n"));
      assertTrue(lock.done("ls", "--bucket=votes").matches("leader +pid-.*\n"), lock::printed);
      lock.refused(ExitCode.REFUSED, "in bucket 'locks'", "evict", "customer:42");
    }
  }

  @Test
  void shouldNotAdviseCreatingAMissingLockBucketByHand() {
    lock.refused(
        ExitCode.REFUSED,
        "bucket 'team' does not exist: check its name; the first lock or election creates it",
        "ls",
        "--bucket=team");
  }

  @Test
  void shouldShowTheWaitChainAndDetectADeadlock() throws Exception {
    assertEquals(
        "orders: it is free, 0 waiting\nbuckets searched: none found\n",
        lock.done("why", "orders"));
    var thread = Executors.newSingleThreadExecutor();
    try {
      thread.submit(() -> locks.mutex("orders").acquire(LONG)).get();
      String alone = lock.done("why", "orders");
      assertTrue(alone.endsWith("\nand is not known to be waiting for another lock\n"), alone);

      // A handle may be released by another thread, so this is a wait like any other.
      var _ = thread.submit(() -> locks.mutex("orders").acquire(LONG));
      Eventually.until(LONG, "a waiter", () -> !locks.status("orders").waiters().isEmpty());
      String stuck = lock.done("why", "orders");
      assertTrue(stuck.contains("\nand waits for orders: a deadlock\n"), stuck);
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void shouldListAndEvictHoldersOfReadWriteLocksAndSemaphores() throws Exception {
    var writer = locks.readWriteLock("prices").writeLock().acquire(LONG);
    var first = locks.semaphore("exports", 2).acquire(LONG);
    var second = locks.semaphore("exports", 2).acquire(LONG);

    String listed = lock.done("ls");
    assertTrue(listed.matches("(?s)exports +semaphore: .*\nprices +read-write lock: .*"), listed);
    assertTrue(listed.contains(first.token() + " ") && listed.contains(second.token() + " "));
    assertTrue(lock.done("why", "prices").startsWith("prices: read-write lock: writer shop-1"));

    assertEquals("shop-1 no longer holds 'prices'\n", lock.done("evict", "prices"));
    writer.lost().toCompletableFuture().get();
    lock.refused(ExitCode.USAGE, "has 2 holders", "evict", "exports");
    lock.refused(ExitCode.REFUSED, "no holder", "evict", "exports", "--holder=" + writer.token());
    lock.done("evict", "exports", "--holder=" + second.token());
    assertEquals(
        List.of(first.token()),
        locks.semaphore("exports", 2).status().holders().stream().map(Holder::token).toList());
  }

  @Test
  void shouldNotCreateABucketWhenQueryingLocksOrElections() throws Exception {
    assertEquals("", lock.done("ls"));
    lock.done("why", "orders");
    lock.refused(ExitCode.REFUSED, "nobody holds", "evict", "orders");
    assertEquals(ExitCode.DONE, Holdfast.run("elect", "ls", "--url", lock.url()));
    assertEquals(ExitCode.REFUSED, Holdfast.run("elect", "resign", "e", "--url", lock.url()));
    assertEquals(List.of(), lock.store().buckets());
  }
}
