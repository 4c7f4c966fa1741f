package io.holdfast.locks;

import io.holdfast.kv.InvalidArgumentException;
import java.util.concurrent.CompletableFuture;

/** A semaphore with a FIFO queue of tickets; see {@code docs/lock-protocol.md}. */
final class QueuedSemaphore extends QueuedAccess implements Semaphore {
  private final Session session;
  private final SharedKeys keys;
  private final int told;

  private QueuedSemaphore(HoldRegistry registry, SharedKeys keys, int told, Room room) {
    super(registry, keys, keys.held(), room);
    this.session = registry.session();
    this.keys = keys;
    this.told = told;
  }

  /** Creates a semaphore with the number of permits that the caller expects. */
  static QueuedSemaphore of(HoldRegistry registry, SharedKeys keys, int told) {
    check(keys, told);
    return new QueuedSemaphore(registry, keys, told, new PermitRoom(keys, told));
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
    session.post(() -> new Resizing(session, keys, told, permits, resized).begin());
    return resized;
  }
}
