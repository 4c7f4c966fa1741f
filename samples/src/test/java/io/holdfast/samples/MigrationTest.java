package io.holdfast.samples;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Semaphore;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.ThreadOwnedReadWriteLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the code of {@code docs/guide/migration.md}. */
class MigrationTest {
  private final KeyValueStore store = InMemoryStore.open();
  private final Locks locks = Locks.on(store);
  private final List<FencingToken> used = new ArrayList<>();

  @AfterEach
  void close() {
    locks.close();
    store.close();
  }

  private void work(FencingToken token) {
    used.add(token);
  }

  @Test
  void shouldLockWithALeaseTime() throws InterruptedException {
    ThreadOwnedLock lock = locks.mutex("order-1").atMost(Duration.ofSeconds(30)).asLock();
    if (lock.tryLock(2, SECONDS)) {
      try {
        work(lock.currentToken());
      } finally {
        if (lock.isHeldByCurrentThread()) {
          lock.unlock();
        }
      }
    }

    assertEquals(1, used.size());
    assertFalse(lock.isLocked());
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // A downgrade overlaps two locks.
  void shouldDowngradeAWriteLockToAReadLock() {
    ThreadOwnedReadWriteLock prices = locks.readWriteLock("prices").asLock();
    prices.writeLock().lock();
    try {
      work(prices.writeLock().currentToken());
      prices.readLock().lock();
    } finally {
      prices.writeLock().unlock();
    }
    try {
      work(prices.readLock().currentToken());
    } finally {
      prices.readLock().unlock();
    }

    assertEquals(2, used.size());
    assertFalse(prices.readLock().isLocked() || prices.writeLock().isLocked());
  }

  @Test
  void shouldTakeSeveralPermits() throws InterruptedException {
    Semaphore workers = locks.semaphore("workers", 4);
    try (Hold three = workers.acquire(3, Duration.ofSeconds(30))) {
      work(three.token());
    }

    assertEquals(1, used.size());
    assertEquals(4, workers.availablePermits());
  }
}
