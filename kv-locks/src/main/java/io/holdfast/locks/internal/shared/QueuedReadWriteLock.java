package io.holdfast.locks.internal.shared;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.locks.Acquirable;
import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import io.holdfast.locks.LockLostException;
import io.holdfast.locks.LossReason;
import io.holdfast.locks.MutexHandle;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.locks.internal.hold.Acquirer;
import io.holdfast.locks.internal.hold.Acquisition;
import io.holdfast.locks.internal.hold.HeldLock;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.protocol.SharedKeys;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A read-write lock with a queue of tickets; see {@code docs/contributing/lock-protocol.md}. */
public final class QueuedReadWriteLock implements ReadWriteLock {
  private final HoldRegistry registry;
  private final SharedKeys keys;
  private final Acquirable readLock;
  private final Acquirable writeLock;

  private QueuedReadWriteLock(
      HoldRegistry registry, SharedKeys keys, Acquirable readLock, Acquirable writeLock) {
    this.registry = registry;
    this.keys = keys;
    this.readLock = readLock;
    this.writeLock = writeLock;
  }

  /** Creates a lock that serves readers and writers in FIFO order. */
  public static ReadWriteLock fair(HoldRegistry registry, SharedKeys keys) {
    return new QueuedReadWriteLock(
        registry,
        keys,
        ReadWriteAccess.toRead(registry, keys, AdmissionRule.toRead(keys)),
        ReadWriteAccess.toWrite(registry, keys));
  }

  @Override
  public ReadWriteLock preferringWriters() {
    return new QueuedReadWriteLock(
        registry,
        keys,
        ReadWriteAccess.toRead(registry, keys, AdmissionRule.toReadAfterWriters(keys)),
        ReadWriteAccess.toWrite(registry, keys.passingReaders()));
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
    var downgraded = new CompletableFuture<Hold>();
    var unused =
        new Acquisition<>(
                registry,
                new Downgrade.Request(keys, writer.keys(), writer.owner()),
                new Answer(writer),
                registry.session().options.leaseTtl())
            .start()
            .whenComplete(
                (reader, error) -> {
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
    var unused = writer.releaseAsync().whenComplete((outcome, refusal) -> then.run());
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

  private record Answer(Hold writer) implements Acquisition.ResultMapper<Hold> {
    @Override
    public Hold granted(MutexHandle reader) {
      return reader;
    }

    @Override
    public Hold notGranted(@Nullable Throwable lastError) {
      if (lastError == null) {
        throw lost(writer);
      }
      throw new UnavailableException(
          "lock '" + writer.name() + "' could not be downgraded: " + lastError.getMessage(),
          lastError);
    }
  }
}
