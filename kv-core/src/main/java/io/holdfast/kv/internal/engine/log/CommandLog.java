package io.holdfast.kv.internal.engine.log;

import io.holdfast.kv.Capabilities;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Orders commands, persists them and applies them to an {@link AppliedState}. Thread-safe.
 *
 * <p>Futures complete on the log's threads, usually the apply thread, so callbacks must not block.
 */
public interface CommandLog extends AutoCloseable {
  /**
   * Submits a command. The future completes once it is durable and applied. Commands from one
   * thread apply in submission order, except for lease renewals and lock releases.
   *
   * <p>The future fails with {@link io.holdfast.kv.UnavailableException} or {@link
   * io.holdfast.kv.OverloadedException} if the command will never be applied, or with {@link
   * io.holdfast.kv.IndeterminateException} if the outcome is unknown (guarantee G6).
   */
  CompletableFuture<Outcome> submit(Command command);

  /**
   * Submits a command whose size is already known.
   *
   * @param bytes the size computed by {@link io.holdfast.kv.internal.engine.command.CommandSize}
   */
  default CompletableFuture<Outcome> submit(Command command, long bytes) {
    return submit(command);
  }

  /**
   * Submits a command of {@code sender}. The default suits a log that rejects a command at once or
   * not at all.
   */
  default CompletableFuture<Outcome> submit(Command command, long bytes, Sender sender) {
    HoldfastException refusal = sender.refusal();
    if (refusal != null) {
      return CompletableFuture.failedFuture(refusal);
    }
    CompletableFuture<Outcome> answer = submit(command, bytes);
    if (answer.isCompletedExceptionally()) {
      var _ =
          answer.whenComplete(
              (none, failure) -> sender.failed(failure instanceof OverloadedException));
    }
    return answer;
  }

  /** Returns the reason writes are currently rejected, or empty if none is known. */
  default Optional<HoldfastException> writeRefusal() {
    return Optional.empty();
  }

  /**
   * Returns whether this node has had no contact with a leader for longer than an election takes,
   * so that its state may be missing acknowledged writes.
   */
  default boolean isIsolated() {
    return false;
  }

  /** Returns whether this log is that of a cluster node. */
  default boolean hasPeers() {
    return false;
  }

  /** Returns whether this node has peers, but is isolated and waits for disk space. */
  default boolean isIsolatedByFullDisk() {
    return false;
  }

  /**
   * Returns whether all nodes are known to read the commands of a format of this release, such as
   * {@link Command.KeepAlive#FORMAT}. The default suits a log without other nodes.
   */
  default boolean supportsFormat(int format) {
    return true;
  }

  /**
   * Completes once all writes acknowledged by any node before this call are visible locally
   * (guarantee G1). Fails with {@link io.holdfast.kv.UnavailableException} if that cannot be
   * confirmed.
   */
  CompletableFuture<Void> readBarrier();

  /**
   * Returns whether local state is known to be current, so that a read can skip {@link
   * #readBarrier}.
   */
  default boolean isFresh() {
    return false;
  }

  /**
   * Runs {@code look} between two log entries, possibly on the calling thread. It must only copy
   * references and finish within milliseconds.
   */
  <T> CompletableFuture<T> atOneRevision(Supplier<T> look);

  /**
   * Estimates the current lease time. The result is at most one tick ahead of the next entry's
   * time.
   */
  LeaseTime leaseNow();

  /** Returns the durability of an acknowledged command. */
  Capabilities.Durability durability();

  /**
   * Stops the log in bounded time. Pending commands fail as described in {@link #submit}.
   * Idempotent.
   */
  @Override
  void close();
}
