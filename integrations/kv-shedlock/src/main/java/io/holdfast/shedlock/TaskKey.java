package io.holdfast.shedlock;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The key that keeps other tasks from starting until its TTL ends. It has no lease, so it outlives
 * a crashed process. Every write is conditional, so a task never changes the key of a later one.
 *
 * <p>Thread-safe: the only state is a hint, and a wrong one costs a read.
 */
final class TaskKey {
  /** The same marker TTL that the locks use. */
  private static final Ttl MARKER = Ttl.of(Duration.ofSeconds(5));

  private static final long ABSENT = 0;
  private static final long UNKNOWN = -1;

  private final Bucket bucket;
  private final String key;
  private final Bytes token;
  private final boolean plain;

  /** The revision of this task's last write. */
  private volatile long revision = ABSENT;

  TaskKey(Bucket bucket, String key, FencingToken token, boolean plain) {
    this.bucket = bucket;
    this.key = key;
    this.token = Bytes.utf8(token.toString());
    this.plain = plain;
  }

  /** Tests for at least one millisecond, the resolution of the store's TTLs. */
  static boolean isPositive(Duration time) {
    return time.toMillis() > 0;
  }

  /**
   * Writes the key with a TTL, or removes it if that is not positive. Completes with false if the
   * key could not be written because another task has it.
   */
  CompletableFuture<Boolean> expireIn(Duration ttl) {
    long known = revision;
    revision = UNKNOWN;
    CompletionStage<Long> written =
        known == UNKNOWN
            ? readAndWrite(ttl)
            : write(known, ttl)
                .exceptionallyCompose(error ->
                    Waiting.causeOf(error) instanceof WrongRevisionException
                        ? readAndWrite(ttl)
                        : CompletableFuture.failedStage(error));
    return written
        .thenApply(latest -> {
          revision = latest;
          return true;
        })
        .exceptionallyCompose(error ->
            Waiting.causeOf(error) instanceof AlreadyExistsException
                ? CompletableFuture.completedStage(false)
                : CompletableFuture.failedStage(error))
        .toCompletableFuture();
  }

  private CompletionStage<Long> readAndWrite(Duration ttl) {
    return bucket
        .getAsync(key)
        .thenApply(found -> found.filter(entry -> entry.value().equals(token)))
        .thenCompose(own -> write(own.map(Entry::revision).orElse(ABSENT), ttl));
  }

  private CompletionStage<Long> write(long expected, Duration ttl) {
    if (!isPositive(ttl)) {
      return expected == ABSENT ? CompletableFuture.completedStage(ABSENT) : remove(expected);
    }
    // NATS has TTLs of whole seconds.
    var options =
        WriteOptions.DEFAULT.ttl(plain ? Duration.ofSeconds(ttl.plusMillis(999).toSeconds()) : ttl);
    return expected == ABSENT
        ? bucket.createAsync(key, token, options)
        : bucket.updateAsync(key, token, expected, options);
  }

  private CompletionStage<Long> remove(long expected) {
    if (plain) {
      return bucket.deleteAsync(key, expected).thenApply(marker -> ABSENT);
    }
    // A marker without a TTL would stay in the lock bucket.
    var purge =
        Transaction.when(new Condition.KeyAt(key, expected))
            .then(new Operation.Purge(key, Headers.NONE, MARKER));
    return bucket
        .commitAsync(purge.build())
        .thenCompose(result ->
            result instanceof Transaction.Result.Committed
                ? CompletableFuture.completedStage(ABSENT)
                : readAndWrite(Duration.ZERO));
  }
}
