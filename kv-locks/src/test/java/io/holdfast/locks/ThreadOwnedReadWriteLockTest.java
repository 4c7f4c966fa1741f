package io.holdfast.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // The order of the unlocks is what is tested.
class ThreadOwnedReadWriteLockTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final InlineTime time = new InlineTime();
  private final KeyValueStore store = InMemoryStore.open(time);
  private final ReadWriteLock ours = Locks.on(store, LocksOptions.on(time)).readWriteLock("a");
  private final ReadWriteLock theirs = Locks.on(store, LocksOptions.on(time)).readWriteLock("a");
  private final ThreadOwnedLock read = ours.asLock().readLock();
  private final ThreadOwnedLock write = ours.asLock().writeLock();

  @Test
  void shouldCountReadAndWriteHoldsSeparately() {
    write.lock();
    assertTrue(ours.asLock().writeLock().tryLock());
    read.lock();
    write.lock();

    assertEquals(List.of(3, 1), List.of(write.getHoldCount(), read.getHoldCount()));
    read.unlock();
    assertEquals(List.of(true, false), List.of(write.isLocked(), read.isLocked()));
    write.unlock();
    write.unlock();
    assertTrue(theirs.readLock().tryAcquireAsync().join().isEmpty());
    write.unlock();
    assertTrue(theirs.writeLock().tryAcquireAsync().join().isPresent());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReenterTheReadLockAheadOfAWaitingWriter(boolean preferringWriters) {
    var nested = (preferringWriters ? ours.preferringWriters() : ours).asLock().readLock();
    nested.lock();
    var writer =
        (preferringWriters ? theirs.preferringWriters() : theirs).writeLock().acquireAsync(LONG);

    nested.lock();
    nested.unlock();
    assertFalse(writer.isDone());
    nested.unlock();

    assertTrue(writer.join().held());
  }

  @Test
  void shouldDowngradeWithoutAdmittingAWaitingWriter() {
    write.lock();
    var writer = theirs.writeLock().acquireAsync(LONG);

    assertTrue(read.tryLock());
    write.unlock();

    assertTrue(read.isHeldByCurrentThread());
    assertFalse(writer.isDone());
    var token = read.currentToken();
    read.unlock();
    assertTrue(writer.join().token().compareTo(token) > 0);
  }

  @Test
  void shouldAdmitOtherReadersAfterADowngrade() {
    write.lock();
    var reader = theirs.readLock().acquireAsync(LONG);
    read.lock();
    assertFalse(reader.isDone());

    write.unlock();

    assertTrue(reader.join().held());
    read.unlock();
  }

  @Test
  void shouldRefuseAnUpgrade() {
    read.lock();

    assertThrows(SelfDeadlockException.class, write::lock);
    assertThrows(SelfDeadlockException.class, () -> write.tryLock(1, TimeUnit.SECONDS));
    assertFalse(write.tryLock());

    read.unlock();
    assertTrue(write.tryLock());
    write.unlock();
  }

  @Test
  void shouldNotLetAnotherThreadUnlockOrAcquireAHeldWriteLock() {
    write.lock();

    var other =
        CompletableFuture.supplyAsync(() -> {
          assertThrows(LockOwnershipException.class, write::unlock);
          return read.tryLock() || write.tryLock() || write.isHeldByCurrentThread();
        });

    assertFalse(other.join());
    write.unlock();
  }

  @Test
  void shouldNotGrantTheReadLockToAnEvictedWriter() throws InterruptedException {
    write.lock();
    assertTrue(theirs.writeLock().evict(theirs.writeLock().status().holders().get(0)));

    assertThrows(LockLostException.class, read::lock);

    assertFalse(read.isLocked());
    assertThrows(LockOwnershipException.class, write::unlock);
  }

  @Test
  void shouldNotifyLossListenersWhenAReadLockReachesItsMaximumHoldTime() {
    var limited = ours.atMost(Duration.ofSeconds(5)).asLock().readLock();
    limited.lock();
    var reasons = new ArrayList<LossReason>();
    limited.currentHold().onLost(reasons::add);
    var writer = theirs.writeLock().acquireAsync(LONG);

    time.advance(Duration.ofSeconds(5));
    assertEquals(List.of(new LossReason.TimeUp(Duration.ofSeconds(5))), reasons);
    assertFalse(writer.isDone(), "the holder has the safety margin to stop");
    time.advance(Duration.ofSeconds(1));

    assertTrue(writer.join().held());
    assertThrows(LockOwnershipException.class, limited::unlock);
  }

  @Test
  void shouldApplyTheMaximumHoldTimeAfterADowngrade() throws InterruptedException {
    var limited = ours.atMost(Duration.ofSeconds(5)).preferringWriters();
    Hold reading = limited.downgrade(limited.writeLock().acquire(LONG));

    time.advance(Duration.ofSeconds(5));

    assertInstanceOf(LossReason.TimeUp.class, reading.loss().orElseThrow().reason());
  }
}
