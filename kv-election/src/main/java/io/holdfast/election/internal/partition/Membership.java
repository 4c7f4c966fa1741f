package io.holdfast.election.internal.partition;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.Retry;
import io.holdfast.locks.Group;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a member in a group, with a value that changes. One request is active at a time. Confined
 * to the worker's mailbox.
 */
final class Membership<T> {
  private final WorkerContext context;
  private final Group group;
  private final String id;
  private final Function<T, Bytes> format;
  private final Retry retry;
  private Group.@Nullable Membership joined;
  private @Nullable CompletableFuture<?> request;
  private @Nullable T value;
  private @Nullable T sent;
  private boolean left;

  Membership(
      WorkerContext context, Group group, String id, String operation, Function<T, Bytes> format) {
    this.context = context;
    this.group = group;
    this.id = id;
    this.format = format;
    this.retry = context.retry(operation);
  }

  /** Joins with this value, or changes to it. */
  void set(T next) {
    value = next;
    advance();
  }

  private void advance() {
    if (left || (request != null && !request.isDone())) {
      return;
    }
    collect();
    if (value != null && retry.isDue() && !value.equals(sent)) {
      request = send(format.apply(value));
      sent = value;
      context.when(request, this::advance);
    }
  }

  private CompletableFuture<?> send(Bytes bytes) {
    try {
      return joined == null ? group.joinAsync(id, bytes) : joined.updateValueAsync(bytes);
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
    // A join that cannot be cancelled any more has created a member that must leave.
    var joining = joined == null ? request : null;
    if (joining != null && !joining.cancel(false) && !joining.isCompletedExceptionally()) {
      collect();
    }
    return joined == null
        ? CompletableFuture.completedFuture(null)
        : joined.leaveAsync().exceptionally(unreachable -> null);
  }
}
