package io.holdfast.locks.internal.shared;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.Semaphore;
import io.holdfast.locks.internal.hold.HoldRegistry;
import io.holdfast.locks.internal.protocol.SharedKeys;
import io.holdfast.locks.internal.session.Session;
import java.util.concurrent.CompletableFuture;

/** A semaphore with a FIFO queue of tickets; see {@code docs/contributing/lock-protocol.md}. */
public final class QueuedSemaphore extends QueuedAccess implements Semaphore {
  private final Session session;
  private final SharedKeys keys;
  private final int expectedPermits;

  private QueuedSemaphore(
      HoldRegistry registry, SharedKeys keys, int expectedPermits, AdmissionRule admission) {
    super(registry, keys, keys.held(), admission);
    this.session = registry.session();
    this.keys = keys;
    this.expectedPermits = expectedPermits;
  }

  /** Creates a semaphore with the number of permits that the caller expects. */
  public static QueuedSemaphore of(HoldRegistry registry, SharedKeys keys, int expectedPermits) {
    check(keys, expectedPermits);
    return new QueuedSemaphore(
        registry, keys, expectedPermits, new SemaphoreAdmission(keys, expectedPermits));
  }

  private static void check(SharedKeys keys, int permits) {
    if (permits < 1 || permits > MAX_PERMITS) {
      throw new InvalidArgumentException(
          keys + " must have 1 to " + MAX_PERMITS + " permits, got " + permits);
    }
  }

  @Override
  public CompletableFuture<Void> resizeAsync(int permits) {
    check(keys, permits);
    var resized = new CompletableFuture<Void>();
    session.post(
        () -> new SemaphoreResize(session, keys, expectedPermits, permits, resized).begin());
    return resized;
  }
}
