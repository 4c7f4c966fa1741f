package io.holdfast.locks.internal.shared;

import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.locks.ThreadOwnedLock;
import io.holdfast.locks.ThreadOwnedReadWriteLock;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.hold.HoldTimes;
import io.holdfast.locks.internal.hold.LockView;
import io.holdfast.locks.internal.hold.ThreadHolds.Source;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A read-write lock with a queue of tickets; see {@code docs/contributing/lock-protocol.md}. */
public final class QueuedReadWriteLock implements ReadWriteLock {
  private final HoldRegistry registry;
  private final SharedKeys keys;
  private final boolean prefersWriters;
  private final HoldTimes times;
  private final ReadWriteAccess readLock;
  private final ReadWriteAccess writeLock;

  private record View(ThreadOwnedLock readLock, ThreadOwnedLock writeLock)
      implements ThreadOwnedReadWriteLock {}

  private QueuedReadWriteLock(
      HoldRegistry registry, SharedKeys keys, boolean prefersWriters, HoldTimes times) {
    this.registry = registry;
    this.keys = keys;
    this.prefersWriters = prefersWriters;
    this.times = times;
    this.readLock = ReadWriteAccess.toRead(registry, keys, times, prefersWriters);
    this.writeLock =
        ReadWriteAccess.toWrite(registry, prefersWriters ? keys.passingReaders() : keys, times);
  }

  /** Creates a lock that serves readers and writers in FIFO order. */
  public static ReadWriteLock fair(HoldRegistry registry, SharedKeys keys) {
    return new QueuedReadWriteLock(registry, keys, false, HoldTimes.ANY);
  }

  @Override
  public ReadWriteLock preferringWriters() {
    return new QueuedReadWriteLock(registry, keys, true, times);
  }

  @Override
  public ReadWriteLock atMost(Duration longest) {
    return new QueuedReadWriteLock(registry, keys, prefersWriters, times.atMost(name(), longest));
  }

  @Override
  public ThreadOwnedReadWriteLock asLock() {
    var writing =
        new LockView(registry, name(), Source.WRITE_VIEW, writeLock::begin, writeLock::isHeldAsync);
    var reading =
        new LockView(
            registry,
            name(),
            Source.READ_VIEW,
            (timeout, limit) ->
                writing.activeHold() instanceof HeldLock writer
                    ? readUnder(writer, limit, Optional::of).startBlocking()
                    : readLock.begin(timeout, limit),
            readLock::isHeldAsync);
    return new View(reading, writing);
  }

  /** Returns a call that gives the owner of a write hold a read hold, ahead of any waiters. */
  private <T> Acquisition<T> readUnder(
      HeldLock writer, Duration timeout, Function<Hold, T> result) {
    writer.deferred().expectReader();
    var request = new Downgrade.Request(keys, writer, times, writer.requester());
    return new Acquisition<>(registry, request, new Answer<>(writer, result), timeout);
  }

  @Override
  public String name() {
    return keys.name();
  }

  @Override
  public Acquirable readLock() {
    return readLock;
  }

  @Override
  public Acquirable writeLock() {
    return writeLock;
  }

  @Override
  public CompletableFuture<Hold> downgradeAsync(Hold writing) {
    if (!(writing instanceof HeldLock writer) || !writer.keys().lock().startsWith(keys.writers())) {
      throw new InvalidArgumentException(
          "the hold of '"
              + writing.name()
              + "' cannot be downgraded: it does not belong to the write lock '"
              + keys.name()
              + "'");
    }
    if (!writer.held()) {
      return CompletableFuture.failedFuture(lost(writer));
    }
    // The release runs on another thread, which has none of the caller's transactions.
    writer.deferred().offerToCaller();
    var downgraded = new CompletableFuture<Hold>();
    var _ =
        readUnder(writer, registry.session().options.leaseTtl(), reader -> reader)
            .start()
            .whenComplete((reader, error) -> {
              if (error != null) {
                downgraded.completeExceptionally(error);
              } else {
                release(writer, () -> give(reader, downgraded));
              }
            });
    return downgraded;
  }

  /** Continues even if the store rejects the release, which is retried in the background. */
  private static void release(Hold writer, Runnable then) {
    var _ = writer.releaseAsync().whenComplete((outcome, refusal) -> then.run());
  }

  private static void give(Hold reader, CompletableFuture<Hold> downgraded) {
    if (!downgraded.complete(reader)) {
      Acquirer.releaseUnclaimed(reader);
    }
  }

  @Override
  public Hold downgrade(Hold writing) throws InterruptedException {
    return Acquirer.await(downgradeAsync(writing), Acquirer::releaseUnclaimed);
  }

  /** A write hold that looks held locally but is missing from the store was evicted. */
  private static LockLostException lost(Hold writer) {
    HoldState known = writer.state();
    return new LockLostException(
        writer.name(),
        writer.token(),
        known instanceof HoldState.Held ? new HoldState.Lost(new LossReason.Forced()) : known);
  }

  private record Answer<T>(Hold writer, Function<Hold, T> result)
      implements Acquisition.ResultMapper<T> {
    @Override
    public T granted(MutexHandle reader) {
      return result.apply(reader);
    }

    @Override
    public T notGranted(@Nullable Throwable lastError, @Nullable Entry blocker) {
      if (lastError == null) {
        throw lost(writer);
      }
      throw new UnavailableException(
          "lock '" + writer.name() + "' could not be downgraded: " + lastError.getMessage(),
          lastError);
    }
  }
}
