package io.holdfast.locks.internal.session;

import io.holdfast.locks.LossReason;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the operations that have yet to remove a ticket, a lock or a barrier's participant from
 * the store. A client that closes without deleting its lease waits for them. Confined to the
 * session's mailbox.
 */
public final class Cleanups {
  private final Set<Object> pending = Collections.newSetFromMap(new IdentityHashMap<>());
  private @Nullable CompletableFuture<Void> finished;

  /** Adds an operation. Idempotent. */
  public void begin(Object operation) {
    pending.add(operation);
  }

  /** Removes an operation, which must first begin any that follows it. Idempotent. */
  public void end(Object operation) {
    pending.remove(operation);
    if (finished != null && pending.isEmpty()) {
      finished.complete(null);
    }
  }

  /** Returns a future that completes when no operation is left. */
  public CompletableFuture<Void> finish() {
    finished = pending.isEmpty() ? CompletableFuture.allOf() : new CompletableFuture<>();
    return finished;
  }

  /** Returns whether {@link #finish} was called. */
  boolean isFinishing() {
    return finished != null;
  }

  /**
   * Returns whether to retry after an error, in a lease that has {@code ended} unless that is null.
   */
  public boolean shouldRetry(@Nullable LossReason ended, Throwable error) {
    boolean awaited = finished != null && !finished.isDone();
    return ended == null
        || (awaited && ended instanceof LossReason.Closed && Session.isRetryable(error));
  }
}
