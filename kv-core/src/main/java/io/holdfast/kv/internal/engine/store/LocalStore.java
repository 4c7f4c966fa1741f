package io.holdfast.kv.internal.engine.store;

import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.AppliedState;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.engine.table.StoreView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A store whose state is in this process. Thread-safe.
 *
 * <p>The methods added to {@link KeyValueStore} are for servers: raw commands, read barriers and
 * lock-free views. Their futures may complete on the apply thread, so callbacks must never block.
 */
public interface LocalStore extends KeyValueStore {
  /**
   * Validates and submits a raw command; see {@link
   * io.holdfast.kv.internal.engine.log.CommandLog#submit}.
   *
   * @param command the command
   * @return its outcome; fails if {@link io.holdfast.kv.internal.engine.command.CommandRules}
   *     rejects the command
   */
  CompletableFuture<Outcome> submit(Command command);

  /**
   * Submits a raw command on behalf of a client.
   *
   * @param command the command
   * @param sender the client, or the chain of its writes that the command continues
   * @return its outcome
   */
  CompletableFuture<Outcome> submit(Command command, Sender sender);

  /**
   * Waits for local state to become current.
   *
   * @return a future that completes once all writes acknowledged before this call are visible in
   *     {@link #view}
   */
  CompletableFuture<Void> readBarrier();

  /**
   * Checks that the store can serve reads and writes, without writing anything.
   *
   * @return a future that succeeds, or fails with the reason, within the request timeout
   */
  CompletableFuture<Void> readiness();

  /** Returns the locally known reason that writes are currently rejected, if any. */
  Optional<HoldfastException> writeRefusal();

  /**
   * Returns whether this node has had no contact with a leader for longer than an election takes,
   * so that its state may be missing acknowledged writes.
   */
  boolean isIsolated();

  /** {@return whether this node has peers, but is isolated and waits for disk space} */
  boolean isIsolatedByFullDisk();

  /**
   * Checks whether the commands of a format may be submitted.
   *
   * @param format a format of this release, such as {@link Command.KeepAlive#FORMAT}
   * @return whether all nodes are known to read it
   */
  boolean supportsFormat(int format);

  /**
   * Returns a view of the applied state, which may be stale unless preceded by {@link
   * #readBarrier}.
   */
  StoreView view();

  /**
   * Lists live entries linearizably, at one revision. Large results are filtered on a callback
   * thread.
   *
   * @param bucket the bucket name
   * @param filters keys or wildcard patterns
   * @return the entries in revision order; fails with {@link io.holdfast.kv.NotFoundException} if
   *     the bucket does not exist
   */
  default CompletableFuture<Listing<Entry>> liveEntries(String bucket, List<String> filters) {
    return liveEntries(bucket, filters, () -> false);
  }

  /**
   * Lists like {@link #liveEntries(String, List)}. The scan ends at the request timeout, or fails
   * with {@link io.holdfast.kv.UnavailableException} once {@code abandoned} is true.
   */
  CompletableFuture<Listing<Entry>> liveEntries(
      String bucket, List<String> filters, BooleanSupplier abandoned);

  /** Lists the live entries whose key is wanted, in a scan like that of {@link #liveEntries}. */
  CompletableFuture<Listing<Entry>> liveEntriesWhere(
      String bucket, Predicate<String> wanted, BooleanSupplier abandoned);

  /**
   * Reads the history of several keys linearizably, at one revision.
   *
   * @param bucket the bucket name
   * @param keys the keys
   * @return values and markers grouped by key, oldest first; fails with {@link
   *     io.holdfast.kv.NotFoundException} if the bucket does not exist
   */
  CompletableFuture<Listing<Entry>> keptEntries(String bucket, List<String> keys);

  /** Returns an estimate of the current lease time, for computing write deadlines. */
  LeaseTime leaseNow();

  /**
   * Reads ranges like {@link io.holdfast.kv.Bucket#rangesAsync}. The future may complete on the
   * apply thread: never block there.
   */
  CompletableFuture<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges);

  /**
   * Captures the whole state for a backup.
   *
   * @return a snapshot with all writes acknowledged before this call, which retains replaced values
   *     for as long as it is referenced
   */
  CompletableFuture<AppliedState.Captured> capture();
}
