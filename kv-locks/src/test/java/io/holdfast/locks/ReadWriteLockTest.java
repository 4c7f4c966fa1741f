package io.holdfast.locks;

import static io.holdfast.locks.LockWorld.LONG;
import static io.holdfast.locks.LockWorld.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.WriteOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G30")
class ReadWriteLockTest {
  private final LockWorld world = new LockWorld(5);
  private final LockWorld.Peer alice = world.peer("alice");
  private final LockWorld.Peer bob = world.peer("bob");
  private final LockWorld.Peer carol = world.peer("carol");

  private static CompletableFuture<Hold> askToRead(LockWorld.Peer peer) {
    return peer.locks.readWriteLock("a").readLock().acquireAsync(LONG);
  }

  private static CompletableFuture<Hold> askToWrite(LockWorld.Peer peer) {
    return peer.locks.readWriteLock("a").writeLock().acquireAsync(LONG);
  }

  /** Returns once the request is queued. */
  private CompletableFuture<Hold> queued(CompletableFuture<Hold> asked) {
    world.settle();
    assertFalse(asked.isDone());
    return asked;
  }

  @Test
  void shouldAcquireAFreeLockWithOneWrite() {
    world.get(world.get(askToWrite(alice)).releaseAsync());
    alice.link.writes().clear();
    alice.link.reads().clear();

    assertTrue(world.get(askToRead(alice)).held());

    assertEquals(List.of("commitAsync"), alice.link.writes());
    assertEquals(List.of(), alice.link.reads());
  }

  @Test
  void shouldGrantToSeveralReadersConcurrently() {
    var first = world.get(askToRead(alice));
    var second = world.get(askToRead(bob));

    assertTrue(first.held() && second.held());
  }

  @Test
  void shouldGrantToAWriterAfterTheLastReaderReleases() {
    var first = world.get(askToRead(alice));
    var second = world.get(askToRead(bob));
    var writer = queued(askToWrite(carol));

    world.get(first.releaseAsync());
    world.settle();
    assertFalse(writer.isDone());
    world.get(second.releaseAsync());

    assertTrue(world.get(writer).held());
  }

  @Test
  void shouldWakeAWriterOnlyOnceWhileSeveralReadersRelease() {
    var readers = new ArrayList<Hold>();
    for (int i = 0; i < 5; i++) {
      readers.add(world.get(askToRead(alice)));
    }
    var writer = queued(askToWrite(bob));
    bob.link.writes().clear();
    bob.link.reads().clear();

    readers.forEach(reader -> world.get(reader.releaseAsync()));

    assertTrue(world.get(writer).held());
    assertEquals(List.of("commitAsync"), bob.link.writes());
    assertEquals(List.of("rangesAsync"), bob.link.reads());
    assertEquals(1, bob.link.events().size(), "only the newest reader is watched");
  }

  @Test
  void shouldNotLetReadersOvertakeAWaitingWriter() {
    var reader = world.get(askToRead(alice));
    var writer = queued(askToWrite(bob));
    var late = queued(askToRead(carol));
    assertTrue(world.get(carol.locks.readWriteLock("a").readLock().tryAcquireAsync()).isEmpty());

    world.get(reader.releaseAsync());
    var written = world.get(writer);
    world.settle();
    assertFalse(late.isDone());
    world.get(written.releaseAsync());

    assertTrue(world.get(late).held());
  }

  @Test
  void shouldGrantToConsecutiveWaitingReadersTogether() {
    var writer = world.get(askToWrite(alice));
    var readers = new ArrayList<CompletableFuture<Hold>>();
    for (int i = 0; i < 5; i++) {
      readers.add(queued(askToRead(i % 2 == 0 ? bob : carol)));
    }
    var next = queued(askToWrite(alice));

    world.get(writer.releaseAsync());
    readers.forEach(reader -> assertTrue(world.get(reader).held()));

    world.settle();
    assertFalse(next.isDone());
    assertTrue(readers.stream().allMatch(reader -> reader.join().held()));
  }

  @Test
  void shouldWakeOneWaiterPerRelease() {
    var writer = world.get(askToWrite(alice));
    var waiters = new ArrayList<LockWorld.Peer>();
    for (int i = 0; i < 5; i++) {
      var waiter = world.peer("waiter" + i);
      waiters.add(waiter);
      var _ = queued(askToWrite(waiter));
    }
    waiters.forEach(waiter -> waiter.link.events().clear());
    waiters.forEach(waiter -> waiter.link.reads().clear());

    world.get(writer.releaseAsync());
    world.settle();

    assertEquals(List.of("rw.a"), waiters.get(0).link.events());
    assertEquals(List.of("rw.a"), waiters.get(1).link.events(), "its predecessor's ticket");
    for (var waiter : waiters.subList(2, 5)) {
      assertEquals(List.of(), waiter.link.events());
      assertEquals(List.of(), waiter.link.reads());
    }
  }

  @Test
  void shouldGiveEachWriterAGreaterTokenThanAllEarlierHolders() {
    var first = world.get(askToRead(alice));
    var second = world.get(askToRead(bob));
    world.get(first.releaseAsync());
    world.get(second.releaseAsync());

    var writer = world.get(askToWrite(carol));
    world.get(writer.releaseAsync());
    var next = world.get(askToWrite(alice));

    assertTrue(writer.token().isAfter(first.token()));
    assertTrue(writer.token().isAfter(second.token()));
    assertTrue(next.token().isAfter(writer.token()));
  }

  @Test
  void shouldGrantToTheNextWaiterWhenAHoldersLeaseExpires() {
    var lost = world.get(askToRead(alice));
    var writer = queued(askToWrite(bob));

    alice.link.cut();

    assertTrue(world.get(writer).held());
    assertFalse(lost.held());
    assertTrue(world.time.elapsed().compareTo(TTL.plusSeconds(1)) < 0, "by the event of its end");
  }

  @Test
  void shouldGrantToTheNextWaiterWhenTheFirstLeavesTheQueue() {
    var reader = world.get(askToRead(alice));
    var writer = queued(askToWrite(bob));
    var behind = queued(askToRead(carol));

    writer.cancel(false);

    assertTrue(world.get(behind).held());
    assertTrue(reader.held());
  }

  @Test
  void shouldLeakNoStateAfterAcquiresTimeOut() {
    var writer = world.get(askToWrite(alice));
    var lock = bob.locks.readWriteLock("a");
    var failed = lock.readLock().acquireAsync(Duration.ofSeconds(3));
    var empty = lock.writeLock().tryAcquireAsync(Duration.ofSeconds(3));
    world.time.advance(Duration.ofSeconds(4));

    var error = assertThrows(CompletionException.class, failed::join);
    assertInstanceOf(LockTimeoutException.class, error.getCause());
    assertTrue(empty.join().isEmpty());
    world.get(writer.releaseAsync());
    world.get(alice.locks.closeAsync());
    world.get(bob.locks.closeAsync());
    world.time.advance(Duration.ofSeconds(40));
    assertEquals(0, world.retained());
  }

  @Test
  void shouldDowngradeWithoutGrantingToAWaitingWriter() {
    var lock = alice.locks.readWriteLock("a");
    var writer = world.get(askToWrite(alice));
    var nextWriter = queued(askToWrite(bob));

    var reader = world.get(lock.downgradeAsync(writer));

    world.settle();
    assertTrue(reader.held());
    assertInstanceOf(HoldState.Released.class, writer.state());
    assertTrue(reader.token().isAfter(writer.token()));
    assertFalse(nextWriter.isDone());
    world.get(reader.releaseAsync());
    assertTrue(world.get(nextWriter).held());
  }

  @Test
  void shouldGrantToReadersAfterADowngrade() {
    var writer = world.get(askToWrite(alice));
    var waiting = queued(askToRead(bob));

    var reader = world.get(alice.locks.readWriteLock("a").downgradeAsync(writer));

    assertTrue(world.get(waiting).held());
    assertTrue(reader.held());
  }

  @Test
  void shouldReleaseBothHoldsWhenADowngradeIsCancelled() {
    var writer = world.get(askToWrite(alice));
    var nextWriter = queued(askToWrite(bob));

    alice.locks.readWriteLock("a").downgradeAsync(writer).cancel(false);

    assertTrue(world.get(nextWriter).held());
    assertInstanceOf(HoldState.Released.class, writer.state());
  }

  @Test
  void shouldReleaseBothHoldsWhenADowngradeIsInterrupted() {
    var writer = world.get(askToWrite(alice));
    var nextWriter = queued(askToWrite(bob));

    Thread.currentThread().interrupt();
    assertThrows(
        InterruptedException.class, () -> alice.locks.readWriteLock("a").downgrade(writer));

    assertTrue(world.get(nextWriter).held());
  }

  @Test
  void shouldMentionLocalReadersWhenAnUpgradeTimesOut() {
    var reader = world.get(askToRead(alice));

    var upgrade = alice.locks.readWriteLock("a").writeLock().acquireAsync(Duration.ofSeconds(3));
    world.time.advance(Duration.ofSeconds(4));

    var error = assertThrows(CompletionException.class, upgrade::join);
    var cause = assertInstanceOf(LockTimeoutException.class, error.getCause());
    String reason =
        "read-write lock 'a' was not granted within 3 s: it is held or has earlier waiters;"
            + " readers in this process must release it too; it was held by alice on ";
    assertTrue(cause.getMessage().startsWith(reason), cause::getMessage);
    assertTrue(reader.held());
  }

  @Test
  void shouldNotDowngradeAWriteLockThatIsNotHeld() {
    var lock = alice.locks.readWriteLock("a");
    var writer = world.get(askToWrite(alice));
    world.get(writer.releaseAsync());

    var downgraded = lock.downgradeAsync(writer);

    var error = assertThrows(CompletionException.class, downgraded::join);
    assertInstanceOf(LockLostException.class, error.getCause());
    assertTrue(world.get(askToWrite(bob)).held(), "no reader was left");
  }

  @Test
  void shouldNotDowngradeAWriteLockWhoseKeyWasRemoved() {
    var writer = world.get(askToWrite(alice));
    var key = world.get(world.bucket().keysAsync("rw.a.held.>")).items().get(0);
    world.get(world.bucket().purgeAsync(key));

    var downgraded = alice.locks.readWriteLock("a").downgradeAsync(writer);
    world.settle();

    var error = assertThrows(CompletionException.class, downgraded::join);
    var cause = assertInstanceOf(LockLostException.class, error.getCause());
    assertEquals(new HoldState.Lost(new LossReason.Forced()), cause.state());
  }

  @Test
  void shouldRejectADowngradeOfAHandleOtherThanThisWriteLock() {
    var lock = alice.locks.readWriteLock("a");
    var reader = world.get(askToRead(alice));
    var mutex = alice.acquire("a");
    var other = world.get(alice.locks.readWriteLock("b").writeLock().acquireAsync(LONG));

    for (var hold : List.of(reader, mutex, other)) {
      assertThrows(InvalidArgumentException.class, () -> lock.downgradeAsync(hold));
    }
  }

  @Test
  void shouldBeIndependentOfAMutexWithTheSameName() {
    var mutex = alice.acquire("a");

    var writer = world.get(askToWrite(bob));

    assertTrue(mutex.held() && writer.held());
  }

  @Test
  void shouldGrantTheLockDespiteAnInvalidQueueEntry() {
    world.get(world.get(askToWrite(alice)).releaseAsync());
    world.get(world.bucket().putAsync("rw.a.queue.foreign", Bytes.EMPTY, WriteOptions.DEFAULT));

    assertTrue(world.get(askToRead(bob)).held());
  }

  /** As after a restore: such a writer never comes. */
  @Test
  void shouldNotTreatAnInvalidQueueEntryAsAWaitingWriter() {
    world.get(world.get(askToWrite(alice)).releaseAsync());
    world.get(
        world.bucket().putAsync("rw.a.queue.writer.passing.x", Bytes.EMPTY, WriteOptions.DEFAULT));

    assertTrue(world.get(askToReadAfterWriters(bob)).held());
  }

  @Test
  void shouldNotLetAnInvalidQueueEntryBlockTryAcquireForever() {
    world.get(world.get(askToWrite(alice)).releaseAsync());
    world.get(world.bucket().putAsync("rw.a.queue.foreign", Bytes.EMPTY, WriteOptions.DEFAULT));
    var reading = bob.locks.readWriteLock("a").readLock();

    assertEquals(Optional.empty(), world.get(reading.tryAcquireAsync()));
    world.settle();
    assertTrue(world.get(reading.tryAcquireAsync()).isPresent());
  }

  private static CompletableFuture<Hold> askToReadAfterWriters(LockWorld.Peer peer) {
    return peer.locks.readWriteLock("a").preferringWriters().readLock().acquireAsync(LONG);
  }

  private static CompletableFuture<Hold> askToWriteBeforeReaders(LockWorld.Peer peer) {
    return peer.locks.readWriteLock("a").preferringWriters().writeLock().acquireAsync(LONG);
  }

  @Test
  void shouldLetAPreferredWriterOvertakeWaitingReaders() {
    var first = world.get(askToWriteBeforeReaders(alice));
    var readers = List.of(queued(askToReadAfterWriters(bob)), queued(askToReadAfterWriters(carol)));
    var second = queued(askToWriteBeforeReaders(alice));
    var third = queued(askToWriteBeforeReaders(bob));

    world.get(first.releaseAsync());
    var next = world.get(second);
    world.settle();
    assertFalse(third.isDone());
    world.get(next.releaseAsync());
    var last = world.get(third);
    world.settle();
    assertFalse(readers.stream().anyMatch(CompletableFuture::isDone));
    world.get(last.releaseAsync());

    readers.forEach(reader -> assertTrue(world.get(reader).held()));
  }

  @Test
  void shouldGrantToReadersWhenThePreferredWriterLeavesTheQueue() {
    var reader = world.get(askToReadAfterWriters(alice));
    var writer = queued(askToWriteBeforeReaders(bob));
    var late = queued(askToReadAfterWriters(carol));
    var status = world.get(alice.locks.readWriteLock("a").writeLock().statusAsync());
    assertEquals(1, status.waiters().size());

    writer.cancel(false);

    assertTrue(world.get(late).held());
    assertTrue(reader.held());
  }

  /** No caller waits forever, even if a client omits the preference for writers. */
  @Test
  void shouldServeEveryWaiterWhenFairAndWriterPreferringClientsMix() {
    var holder = world.get(askToWrite(alice));
    var waiting =
        List.of(
            queued(askToReadAfterWriters(bob)),
            queued(askToWrite(carol)),
            queued(askToWriteBeforeReaders(bob)),
            queued(askToRead(alice)),
            queued(askToReadAfterWriters(carol)));

    world.get(holder.releaseAsync());

    waiting.forEach(each -> {
      var _ = each.thenCompose(Hold::releaseAsync);
    });
    waiting.forEach(each -> assertTrue(world.get(each).token().isAfter(holder.token())));
    assertTrue(world.time.elapsed().compareTo(Duration.ofSeconds(1)) < 0, "by events alone");
  }
}
