package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.Retry;
import io.holdfast.locks.Group;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker in its group, with the partitions that it knows as its value. One request is
 * active at a time. Confined to the worker's mailbox.
 */
final class Membership {
  private final WorkerContext context;
  private final String id;
  private final Duration restartDelay;
  private final KnownPartitions known;
  private final Retry retry;
  private Group.@Nullable Membership joined;
  private @Nullable CompletableFuture<?> request;
  private @Nullable Set<String> sent;
  private boolean left;

  Membership(WorkerContext context, String id, Duration restartDelay, KnownPartitions known) {
    this.context = context;
    this.id = id;
    this.restartDelay = restartDelay;
    this.known = known;
    this.retry = context.retry("join the workers");
  }

  /** Takes the next step, if there is one. */
  void advance() {
    if (left || (request != null && !request.isDone())) {
      return;
    }
    collect();
    Set<String> current = known.snapshot();
    if (retry.isDue() && !current.equals(sent)) {
      request = send(new PartitionList(current, restartDelay, null).write());
      sent = current;
      context.when(request, this::advance);
    }
  }

  private CompletableFuture<?> send(Bytes value) {
    try {
      return joined == null ? context.group().joinAsync(id, value) : joined.updateValueAsync(value);
    } catch (RuntimeException e) {
      // A store that connects in the background may have turned out to be plain NATS.
      return CompletableFuture.failedFuture(e);
    }
  }

  private void collect() {
    if (request == null) {
      return;
    }
    try {
      if (request.join() instanceof Group.Membership membership) {
        joined = membership;
      }
      retry.succeeded();
    } catch (CompletionException e) {
      sent = null;
      context.after(retry.failed(e), this::advance);
    }
    request = null;
  }

  /** Leaves the group. A member that cannot reach the store expires instead. */
  CompletableFuture<?> leave() {
    left = true;
    if (joined == null
        && request != null
        && !request.cancel(false)
        && !request.isCompletedExceptionally()) {
      collect();
    }
    return joined == null
        ? CompletableFuture.completedFuture(null)
        : joined.leaveAsync().exceptionally(unreachable -> null);
  }
}
