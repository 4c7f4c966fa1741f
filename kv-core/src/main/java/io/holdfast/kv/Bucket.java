package io.holdfast.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * A named set of keys with revisions, history, conditional writes, TTLs and watches. Thread-safe.
 *
 * <pre>{@code
 * Bucket orders = store.openOrCreateBucket(BucketConfig.of("orders"));
 * orders.create("order.42", Bytes.utf8("open")); // Fails if the key exists.
 * Entry order = orders.get("order.42").orElseThrow();
 * orders.update("order.42", Bytes.utf8("paid"), order.revision()); // Fails if it has changed.
 * }</pre>
 *
 * <p>Each {@code Async} method completes on a callback thread of the store, within the request
 * timeout, with a result or a {@link HoldfastException}. Invalid input throws {@link
 * InvalidArgumentException} immediately. The blocking variants throw the same exceptions. If the
 * caller is interrupted, the operation continues and its outcome is unknown.
 *
 * <p>Any operation can fail with:
 *
 * <ul>
 *   <li>{@link NotFoundException} if the bucket was deleted;
 *   <li>{@link UnavailableException} or {@link OverloadedException} if it had no effect and can be
 *       retried;
 *   <li>{@link StoreClosedException} if the store is closed;
 *   <li>{@link UnauthorisedException} if access is denied.
 * </ul>
 *
 * <p>A write can also fail with:
 *
 * <ul>
 *   <li>{@link IndeterminateException} if it may have been applied or may still be;
 *   <li>{@link LimitExceededException} if it exceeds a bucket, store or message size limit;
 *   <li>{@link LeaseGoneException} if the owning lease has ended.
 * </ul>
 *
 * <p>A key consists of nonempty, dot-separated tokens without spaces, control characters or
 * wildcards. In a filter, {@code *} matches one token and a final {@code >} matches one or more. A
 * key is <em>live</em> if its newest entry is a value rather than a delete or purge marker.
 *
 * <p>Revisions start at 1 and increase by one for each entry in the bucket. A rejected write
 * changes nothing and consumes no revision.
 */
public interface Bucket {
  /** Returns the bucket name. */
  String name();

  /**
   * Returns a view that may run callbacks and listeners directly on the store's internal threads,
   * which saves a thread switch. Callbacks registered through the view must never block.
   *
   * @return the view, or this bucket if the store has no such optimization
   */
  default Bucket direct() {
    return this;
  }

  /**
   * Reads the current value of a key asynchronously.
   *
   * @param key the key
   * @param consistency how fresh the result must be
   * @return the newest entry, or empty if the key is absent or deleted
   */
  CompletionStage<Optional<Entry>> getAsync(String key, Consistency consistency);

  /**
   * Reads the current value of a key asynchronously, with linearizable consistency.
   *
   * @param key the key
   * @return the newest entry, or empty if the key is absent or deleted
   */
  default CompletionStage<Optional<Entry>> getAsync(String key) {
    return getAsync(key, Consistency.LINEARIZABLE);
  }

  /**
   * Reads a specific revision of a key asynchronously.
   *
   * @param key the key
   * @param revision the revision, at least 1
   * @return the value or marker, or empty if the revision is not retained or belongs to another key
   */
  CompletionStage<Optional<Entry>> getRevisionAsync(String key, long revision);

  /**
   * Lists live keys asynchronously, at a single revision.
   *
   * @param filters keys or wildcard patterns; none selects all keys
   * @return the matching keys in sorted order
   */
  CompletionStage<Listing<String>> keysAsync(String... filters);

  /**
   * Reads the retained history of a key asynchronously.
   *
   * @param key the key
   * @return the values and markers, oldest first; empty if there are none
   */
  CompletionStage<Listing<Entry>> historyAsync(String key);

  /**
   * Writes a value unconditionally and asynchronously, replacing any previous TTL and owner.
   *
   * @param key the key
   * @param value the value to store
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   */
  CompletionStage<Long> putAsync(String key, Bytes value, WriteOptions options);

  /**
   * Writes a value unconditionally and asynchronously, with {@link WriteOptions#DEFAULT}.
   *
   * @param key the key
   * @param value the value to store
   * @return the revision of the new entry
   */
  default CompletionStage<Long> putAsync(String key, Bytes value) {
    return putAsync(key, value, WriteOptions.DEFAULT);
  }

  /**
   * Creates a key atomically and asynchronously. Fails with {@link AlreadyExistsException} if the
   * key is live.
   *
   * @param key the key
   * @param value the value to store
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   */
  CompletionStage<Long> createAsync(String key, Bytes value, WriteOptions options);

  /**
   * Creates a key asynchronously, with {@link WriteOptions#DEFAULT}. Fails with {@link
   * AlreadyExistsException} if the key is live.
   *
   * @param key the key
   * @param value the value to store
   * @return the revision of the new entry
   */
  default CompletionStage<Long> createAsync(String key, Bytes value) {
    return createAsync(key, value, WriteOptions.DEFAULT);
  }

  /**
   * Performs an asynchronous compare-and-set, replacing any previous TTL and owner. Fails with
   * {@link WrongRevisionException} if the key is at a different revision.
   *
   * @param key the key
   * @param value the value to store
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   */
  CompletionStage<Long> updateAsync(
      String key, Bytes value, long expectedRevision, WriteOptions options);

  /**
   * Performs an asynchronous compare-and-set with {@link WriteOptions#DEFAULT}. Fails with {@link
   * WrongRevisionException} if the key is at a different revision.
   *
   * @param key the key
   * @param value the value to store
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   */
  default CompletionStage<Long> updateAsync(String key, Bytes value, long expectedRevision) {
    return updateAsync(key, value, expectedRevision, WriteOptions.DEFAULT);
  }

  /**
   * Writes a delete marker asynchronously, even if the key is absent. History is kept.
   *
   * @param key the key
   * @return the revision of the new entry
   */
  CompletionStage<Long> deleteAsync(String key);

  /**
   * Deletes a key conditionally and asynchronously. Fails with {@link WrongRevisionException} if
   * the key is at a different revision.
   *
   * @param key the key
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   */
  CompletionStage<Long> deleteAsync(String key, long expectedRevision);

  /**
   * Replaces a key and its history with a purge marker, asynchronously.
   *
   * @param key the key
   * @return the revision of the new entry
   */
  CompletionStage<Long> purgeAsync(String key);

  /**
   * Purges a key and its history conditionally and asynchronously. Fails with {@link
   * WrongRevisionException} if the key is at a different revision.
   *
   * @param key the key
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   */
  CompletionStage<Long> purgeAsync(String key, long expectedRevision);

  /**
   * Commits a transaction asynchronously.
   *
   * @param transaction the conditions and operations
   * @return the result; a failed condition is reported here rather than as an exception
   */
  CompletionStage<Transaction.Result> commitAsync(Transaction transaction);

  /**
   * Reads the bucket's status asynchronously.
   *
   * @return the current configuration, size and revisions
   */
  CompletionStage<BucketStatus> statusAsync();

  /**
   * Starts a watch without blocking. The watch observes every write acknowledged before this call
   * and resumes automatically after a reconnect.
   *
   * @param options the keys to watch and the starting point
   * @param listener receives entries, and failures through {@link WatchListener#onClosed}
   * @return a handle that stops the watch when closed
   */
  Watch watch(WatchOptions options, WatchListener listener);

  /**
   * Reads the current value of a key.
   *
   * @param key the key
   * @param consistency how fresh the result must be
   * @return the newest entry, or empty if the key is absent or deleted
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<Entry> get(String key, Consistency consistency) throws InterruptedException {
    return Waiting.on(getAsync(key, consistency));
  }

  /**
   * Reads the current value of a key with linearizable consistency.
   *
   * @param key the key
   * @return the newest entry, or empty if the key is absent or deleted
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<Entry> get(String key) throws InterruptedException {
    return get(key, Consistency.LINEARIZABLE);
  }

  /**
   * Reads a specific revision of a key.
   *
   * @param key the key
   * @param revision the revision, at least 1
   * @return the value or marker, or empty if the revision is not retained or belongs to another key
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<Entry> getRevision(String key, long revision) throws InterruptedException {
    return Waiting.on(getRevisionAsync(key, revision));
  }

  /**
   * Lists live keys at a single revision.
   *
   * @param filters keys or wildcard patterns; none selects all keys
   * @return the matching keys in sorted order
   * @throws InterruptedException if interrupted while waiting
   */
  default Listing<String> keys(String... filters) throws InterruptedException {
    return Waiting.on(keysAsync(filters));
  }

  /**
   * Reads the retained history of a key.
   *
   * @param key the key
   * @return the values and markers, oldest first
   * @throws InterruptedException if interrupted while waiting
   */
  default Listing<Entry> history(String key) throws InterruptedException {
    return Waiting.on(historyAsync(key));
  }

  /**
   * Writes a value unconditionally, replacing any previous TTL and owner.
   *
   * @param key the key
   * @param value the value to store
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   * @throws InterruptedException if interrupted while waiting
   */
  default long put(String key, Bytes value, WriteOptions options) throws InterruptedException {
    return Waiting.on(putAsync(key, value, options));
  }

  /**
   * Writes a value unconditionally, with {@link WriteOptions#DEFAULT}.
   *
   * @param key the key
   * @param value the value to store
   * @return the revision of the new entry
   * @throws InterruptedException if interrupted while waiting
   */
  default long put(String key, Bytes value) throws InterruptedException {
    return put(key, value, WriteOptions.DEFAULT);
  }

  /**
   * Writes a string unconditionally, encoded as UTF-8.
   *
   * @param key the key
   * @param value the value to store
   * @return the revision of the new entry
   * @throws InterruptedException if interrupted while waiting
   */
  default long put(String key, String value) throws InterruptedException {
    return put(key, Bytes.utf8(value));
  }

  /**
   * Creates a key atomically.
   *
   * @param key the key
   * @param value the value to store
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   * @throws AlreadyExistsException if the key is live
   * @throws InterruptedException if interrupted while waiting
   */
  default long create(String key, Bytes value, WriteOptions options) throws InterruptedException {
    return Waiting.on(createAsync(key, value, options));
  }

  /**
   * Creates a key atomically, with {@link WriteOptions#DEFAULT}.
   *
   * @param key the key
   * @param value the value to store
   * @return the revision of the new entry
   * @throws AlreadyExistsException if the key is live
   * @throws InterruptedException if interrupted while waiting
   */
  default long create(String key, Bytes value) throws InterruptedException {
    return create(key, value, WriteOptions.DEFAULT);
  }

  /**
   * Performs a compare-and-set, replacing any previous TTL and owner.
   *
   * @param key the key
   * @param value the value to store
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @param options the TTL, owner and headers of the new entry
   * @return the revision of the new entry
   * @throws WrongRevisionException if the key is at a different revision
   * @throws InterruptedException if interrupted while waiting
   */
  default long update(String key, Bytes value, long expectedRevision, WriteOptions options)
      throws InterruptedException {
    return Waiting.on(updateAsync(key, value, expectedRevision, options));
  }

  /**
   * Performs a compare-and-set with {@link WriteOptions#DEFAULT}.
   *
   * @param key the key
   * @param value the value to store
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   * @throws WrongRevisionException if the key is at a different revision
   * @throws InterruptedException if interrupted while waiting
   */
  default long update(String key, Bytes value, long expectedRevision) throws InterruptedException {
    return update(key, value, expectedRevision, WriteOptions.DEFAULT);
  }

  /**
   * Writes a delete marker, even if the key is absent. History is kept.
   *
   * @param key the key
   * @return the revision of the new entry
   * @throws InterruptedException if interrupted while waiting
   */
  default long delete(String key) throws InterruptedException {
    return Waiting.on(deleteAsync(key));
  }

  /**
   * Deletes a key if it is at the expected revision.
   *
   * @param key the key
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   * @throws WrongRevisionException if the key is at a different revision
   * @throws InterruptedException if interrupted while waiting
   */
  default long delete(String key, long expectedRevision) throws InterruptedException {
    return Waiting.on(deleteAsync(key, expectedRevision));
  }

  /**
   * Replaces a key and its history with a purge marker.
   *
   * @param key the key
   * @return the revision of the new entry
   * @throws InterruptedException if interrupted while waiting
   */
  default long purge(String key) throws InterruptedException {
    return Waiting.on(purgeAsync(key));
  }

  /**
   * Purges a key and its history if it is at the expected revision.
   *
   * @param key the key
   * @param expectedRevision the revision that the newest entry must have, at least 1
   * @return the revision of the new entry
   * @throws WrongRevisionException if the key is at a different revision
   * @throws InterruptedException if interrupted while waiting
   */
  default long purge(String key, long expectedRevision) throws InterruptedException {
    return Waiting.on(purgeAsync(key, expectedRevision));
  }

  /**
   * Commits a transaction.
   *
   * @param transaction the conditions and operations
   * @return the result; a failed condition is reported here rather than as an exception
   * @throws InterruptedException if interrupted while waiting
   */
  default Transaction.Result commit(Transaction transaction) throws InterruptedException {
    return Waiting.on(commitAsync(transaction));
  }

  /**
   * Reads the bucket's status.
   *
   * @return the current configuration, size and revisions
   * @throws InterruptedException if interrupted while waiting
   */
  default BucketStatus status() throws InterruptedException {
    return Waiting.on(statusAsync());
  }

  /**
   * Lists live entries asynchronously, at a single revision.
   *
   * @param filters keys or wildcard patterns; none selects all keys
   * @return the matching entries in revision order
   */
  CompletionStage<Listing<Entry>> entriesAsync(String... filters);

  /**
   * Lists live entries at a single revision.
   *
   * @param filters keys or wildcard patterns; none selects all keys
   * @return the matching entries in revision order
   * @throws InterruptedException if interrupted while waiting
   */
  default Listing<Entry> entries(String... filters) throws InterruptedException {
    return Waiting.on(entriesAsync(filters));
  }

  /**
   * Returns the digest of the entries that {@link #entriesAsync} would list. A Holdfast server
   * sends only the digest, and a NATS server sends the entries without their values.
   *
   * @param filters keys or wildcard patterns; none selects all keys
   * @return the digest
   */
  default CompletionStage<ListingDigest> digestAsync(String... filters) {
    return entriesAsync(filters).thenApply(ListingDigest::of);
  }

  /**
   * Reads several ranges at one revision. A Holdfast store answers from an index, so the cost does
   * not depend on the number of keys under a prefix. Other stores list those keys.
   *
   * @param ranges 1 to {@value KeyRange#MAX_RANGES} ranges
   * @return one result for each range, in the same order
   */
  default CompletionStage<Listing<RangeResult>> rangesAsync(List<KeyRange> ranges) {
    List<KeyRange> checked = KeyRange.checkAll(ranges);
    return entriesAsync(checked.stream().map(KeyRange::filter).toArray(String[]::new))
        .thenApply(live -> RangeResult.selectAll(checked, live));
  }

  /**
   * Reads several ranges at one revision; see {@link #rangesAsync} for the cost.
   *
   * @param ranges 1 to {@value KeyRange#MAX_RANGES} ranges
   * @return one result for each range, in the same order
   * @throws InterruptedException if interrupted while waiting
   */
  default Listing<RangeResult> ranges(List<KeyRange> ranges) throws InterruptedException {
    return Waiting.on(rangesAsync(ranges));
  }

  /**
   * Removes the markers of deleted keys and the history before them, asynchronously, to free their
   * quota. Live keys and their history stay. So do markers that expire within a minute of their
   * write, the last minute's markers in a bucket of locks, and those that rollouts of settings rely
   * on.
   *
   * <p>This makes many requests, so the request timeout does not bound it. Cancelling the stage
   * stops it. After a failure some markers are gone, and the call can be repeated. It fails if the
   * bucket is recreated or restored meanwhile. On NATS, it can then remove new values.
   *
   * @param olderThan the minimum age of a marker by this process's clock; zero selects all
   * @param progress receives the number of markers removed so far, on a callback thread
   * @return the number of markers removed
   */
  CompletionStage<Long> compactAsync(Duration olderThan, LongConsumer progress);

  /**
   * Removes the markers of deleted keys; see {@link #compactAsync}.
   *
   * @param olderThan the minimum age of a marker; zero selects all
   * @return the number of markers removed
   * @throws InterruptedException if interrupted while waiting, which stops the compaction
   */
  default long compact(Duration olderThan) throws InterruptedException {
    var running = compactAsync(olderThan, removed -> {}).toCompletableFuture();
    try {
      return Waiting.on(running);
    } finally {
      running.cancel(false);
    }
  }

  /**
   * Removes the markers of keys deleted over 30 minutes ago; see {@link #compactAsync}.
   *
   * @return the number of markers removed
   * @throws InterruptedException if interrupted while waiting, which stops the compaction
   */
  default long compact() throws InterruptedException {
    return compact(Duration.ofMinutes(30));
  }
}
