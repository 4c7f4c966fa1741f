package io.holdfast.locks.internal.hold;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Transaction.Result;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.time.Backoff;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.locks.internal.session.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forcibly removes the lock entry that has a given token. Retries for at most one lease TTL.
 * Confined to the session's mailbox.
 */
public final class Eviction {
  private static final Logger log = LoggerFactory.getLogger(Eviction.class);

  private final Session session;
  private final String where;
  private final Function<Entry, Operation> release;
  private final FencingToken token;
  private final CompletableFuture<Boolean> evicted;
  private final Backoff backoff;
  private final long began;

  /** Whether an earlier request may have been applied. */
  private boolean uncertain;

  private Eviction(
      Session session,
      String where,
      Function<Entry, Operation> release,
      FencingToken token,
      CompletableFuture<Boolean> evicted) {
    this.session = session;
    this.where = where;
    this.release = release;
    this.token = token;
    this.evicted = evicted;
    this.backoff = session.backoff();
    this.began = session.clock.nanos();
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
    CompletableFuture<Boolean> evicted = session.futures.create();
    session.post(() -> new Eviction(session, where, release, token, evicted).refresh());
    return session.context.around(evicted);
  }

  private void refresh() {
    session.request(bucket -> bucket.entriesAsync(where), this::decide, this::failed);
  }

  private void decide(Listing<Entry> found) {
    found.items().stream()
        .filter(entry -> LockRecord.token(entry).equals(token))
        .findFirst()
        .ifPresentOrElse(lock -> evict(lock, found.items()), () -> done(uncertain));
  }

  private void evict(Entry lock, List<Entry> all) {
    session.request(
        bucket -> session.isPlain() ? purge(bucket, lock) : handOver(bucket, lock, all),
        taken -> {
          if (taken) {
            log.info("Evicted the holder of {}: {}", lock.key(), LockRecord.label(lock));
            done(true);
          } else {
            session.after(backoff.next(), this::refresh);
          }
        },
        error -> {
          uncertain |= error instanceof IndeterminateException;
          failed(error);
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
          .filter(
              other ->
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
        .exceptionallyCompose(
            error ->
                Waiting.causeOf(error) instanceof WrongRevisionException
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(error));
  }

  private void failed(Throwable error) {
    boolean mayRetry = session.clock.nanos() - began < session.options.leaseTtl().toNanos();
    if (mayRetry && Session.isRetryable(error)) {
      session.after(backoff.next(), this::refresh);
    } else {
      var failure =
          uncertain
              ? new IndeterminateException(
                  "the outcome of the eviction is unknown: check the lock's holder", error)
              : error;
      session.runOutside(() -> evicted.completeExceptionally(failure));
    }
  }

  private void done(boolean takenAway) {
    session.runOutside(() -> evicted.complete(takenAway));
  }
}
