package io.holdfast.raft.internal.engine;

import io.holdfast.raft.internal.storage.DiskFullException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Repeats a write until the disk has space for it, while the node rejects new ones (guarantee G15).
 * Thread-safe.
 */
public final class SpaceWait {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** A write that can be repeated after a {@link DiskFullException}. */
  public interface Write<X extends Exception> {
    void run(boolean repeated) throws X;
  }

  private final Replica replica;
  private final CountDownLatch stopped = new CountDownLatch(1);

  public SpaceWait(Replica replica) {
    this.replica = replica;
  }

  /** Ends current and future waits. */
  public void stop() {
    stopped.countDown();
  }

  /**
   * Returns once the write has succeeded.
   *
   * @throws DiskFullException if the wait was stopped or interrupted
   */
  public <X extends Exception> void retry(Write<X> write) throws X {
    for (boolean repeated = false; ; repeated = true) {
      try {
        write.run(repeated);
        if (repeated) {
          replica.diskHasRoom();
        }
        return;
      } catch (DiskFullException e) {
        replica.diskFull(e);
        if (awaitStop()) {
          throw e;
        }
      }
    }
  }

  private boolean awaitStop() {
    try {
      return stopped.await(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }
}
