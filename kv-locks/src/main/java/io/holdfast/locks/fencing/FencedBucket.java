package io.holdfast.locks.fencing;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Fences writes to a bucket by storing the token in each entry's {@link FenceHeaders#NAME} header.
 * Thread-safe.
 *
 * <pre>{@code
 * new FencedBucket(invoices).put("invoice.42", held.token(), Bytes.utf8("paid"));
 * }</pre>
 *
 * <p>Fence each key with only one lock or election, because the tokens of different buckets are not
 * in the order of their grants.
 *
 * <p>The lock may be in any bucket or store. A former holder is rejected for a key only after a
 * newer holder has written that key. For data in the lock's own bucket, {@link
 * io.holdfast.locks.GuardedBucket} rejects it immediately.
 *
 * <p>An unfenced write or a delete removes the key's token. Write an empty value instead of
 * deleting.
 */
public final class FencedBucket {
  /** The maximum number of compare-and-set attempts. */
  private static final int MAX_ATTEMPTS = 16;

  private final Bucket bucket;

  /**
   * Creates a fenced view of a bucket.
   *
   * @param bucket the bucket to write to
   */
  public FencedBucket(Bucket bucket) {
    this.bucket = bucket;
  }

  /**
   * Atomically updates a key, calling {@code change} again after each conflict.
   *
   * <p>Fails with {@link StaleTokenException} if the entry has a newer token, with {@link
   * WrongRevisionException} or {@link AlreadyExistsException} after {@value #MAX_ATTEMPTS}
   * conflicts, or with any {@link Bucket} error. Only an {@link
   * io.holdfast.kv.IndeterminateException} leaves the outcome unknown.
   *
   * @param key the key
   * @param token the caller's token
   * @param change computes the new value from the current entry; must not block
   * @return the new revision
   */
  public CompletionStage<Long> updateAsync(
      String key, FencingToken token, Function<Optional<Entry>, Bytes> change) {
    return attempt(key, token, change, MAX_ATTEMPTS);
  }

  /**
   * Calls {@link #updateAsync} and waits for the result.
   *
   * @param key the key
   * @param token the caller's token
   * @param change computes the new value from the current entry
   * @return the new revision
   * @throws InterruptedException if interrupted while waiting
   */
  public long update(String key, FencingToken token, Function<Optional<Entry>, Bytes> change)
      throws InterruptedException {
    return Waiting.on(updateAsync(key, token, change));
  }

  /**
   * Writes a value unless the entry has a newer token. Fails as {@link #updateAsync} does.
   *
   * @param key the key
   * @param token the caller's token
   * @param value the new value
   * @return the new revision
   */
  public CompletionStage<Long> putAsync(String key, FencingToken token, Bytes value) {
    return updateAsync(key, token, old -> value);
  }

  /**
   * Calls {@link #putAsync} and waits for the result.
   *
   * @param key the key
   * @param token the caller's token
   * @param value the new value
   * @return the new revision
   * @throws InterruptedException if interrupted while waiting
   */
  public long put(String key, FencingToken token, Bytes value) throws InterruptedException {
    return Waiting.on(putAsync(key, token, value));
  }

  private CompletionStage<Long> attempt(
      String key, FencingToken token, Function<Optional<Entry>, Bytes> change, int triesLeft) {
    return bucket
        .getAsync(key)
        .thenCompose(found -> write(key, token, found, change.apply(checked(found, token))))
        .exceptionallyCompose(failure ->
            triesLeft > 1 && wasOvertaken(failure)
                ? attempt(key, token, change, triesLeft - 1)
                : CompletableFuture.failedStage(failure));
  }

  private Optional<Entry> checked(Optional<Entry> found, FencingToken token) {
    found
        .flatMap(entry -> FenceHeaders.read(name -> entry.headers().first(name).orElse(null)))
        .filter(newest -> newest.isAfter(token))
        .ifPresent(newest -> {
          throw new StaleTokenException(
              bucket.name() + "/" + found.orElseThrow().key(), token, newest);
        });
    return found;
  }

  private CompletionStage<Long> write(
      String key, FencingToken token, Optional<Entry> found, Bytes value) {
    var options = WriteOptions.DEFAULT.headers(Headers.of(FenceHeaders.NAME, token.toString()));
    return found.isPresent()
        ? bucket.updateAsync(key, value, found.get().revision(), options)
        : bucket.createAsync(key, value, options);
  }

  private static boolean wasOvertaken(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return cause instanceof WrongRevisionException || cause instanceof AlreadyExistsException;
  }
}
