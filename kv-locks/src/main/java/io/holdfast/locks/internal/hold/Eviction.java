package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.session.Session;
import io.holdfast.locks.internal.session.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Forcibly removes the lock entry that has a given token. */
public final class Eviction {
  private static final Log log = Log.of(Eviction.class);

  private final Session session;
  private final Function<Entry, Operation> release;
  private final FencingToken token;

  private Eviction(Session session, Function<Entry, Operation> release, FencingToken token) {
    this.session = session;
    this.release = release;
    this.token = token;
  }

  /**
   * Starts an eviction.
   *
   * @param where a filter that matches the entry
   * @param release creates the operation that releases it
   * @return a future with whether an entry was removed
   */
  public static CompletableFuture<Boolean> begin(
      Session session, String where, Function<Entry, Operation> release, FencingToken token) {
    return session.update(
        "evict the holder of '" + where + "'",
        bucket -> bucket.entriesAsync(where),
        new Eviction(session, release, token)::decide);
  }

  private Update.Step<Boolean> decide(Listing<Entry> found, boolean uncertain) {
    for (Entry lock : found.items()) {
      if (LockRecord.token(lock).equals(token)) {
        return new Update.Step<>(bucket -> evict(bucket, lock, found.items()), true);
      }
    }
    return new Update.Step<>(null, uncertain);
  }

  private CompletionStage<Boolean> evict(Bucket bucket, Entry lock, List<Entry> all) {
    return (session.isPlain() ? purge(bucket, lock) : handOver(bucket, lock, all))
        .thenApply(evicted -> {
          if (evicted) {
            log.info("Evicted the holder of {}: {}", lock.key(), LockRecord.label(lock));
          }
          return evicted;
        });
  }

  private CompletionStage<Boolean> handOver(Bucket bucket, Entry lock, List<Entry> all) {
    var found = Transaction.when(new Condition.KeyAt(lock.key(), lock.revision()));
    // A recreated bucket may have another holder at this revision, but not with this lease.
    lock.owner().ifPresent(lease -> found.and(new Condition.LeaseAlive(lease)));
    var holder = LockRecord.of(lock);
    if (holder != null && lock.owner().isPresent()) {
      found.then(holder.notice(session.options.owner()));
      // The other permits of the same hold.
      all.stream()
          .filter(other ->
              !other.key().equals(lock.key()) && LockRecord.belongsTo(other, holder.attempt()))
          .forEach(other -> found.then(release.apply(other)));
    }
    return bucket
        .commitAsync(found.then(release.apply(lock)).build())
        .thenApply(Result.Committed.class::isInstance);
  }

  /** Frees the lock on a store without transactions. */
  private CompletionStage<Boolean> purge(Bucket bucket, Entry lock) {
    return bucket
        .purgeAsync(lock.key(), lock.revision())
        .thenApply(purged -> true)
        .exceptionallyCompose(error ->
            Waiting.causeOf(error) instanceof WrongRevisionException
                ? CompletableFuture.completedStage(false)
                : CompletableFuture.failedStage(error));
  }
}
