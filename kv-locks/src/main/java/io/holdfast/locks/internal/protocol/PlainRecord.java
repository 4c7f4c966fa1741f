package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A lock or ticket on plain NATS, which is renewed directly and expires with the bucket's TTL.
 * Confined to the session's mailbox, except for {@link #end}.
 */
public final class PlainRecord implements LeasedKey {
  private final String key;
  private final String id;
  private final String owner;
  private final Purpose purpose;
  private final Origin origin;
  private final Duration ttl;
  private final boolean purge;
  private Bytes value;
  private long marker;

  /**
   * The revision that replaced {@link #marker}, or 0. Set by the thread that receives the reply.
   */
  private volatile long replacedAt;

  /** The last value that the store accepted. */
  private Bytes accepted;

  private Consumer<Throwable> onRefusal = error -> {};

  /** Pending value updates. The first is in progress. */
  private final Queue<Runnable> shows = new ArrayDeque<>();

  /**
   * Creates an unwritten record.
   *
   * @param id a unique ID that distinguishes a retry of this write from an older record, which
   *     expires sooner
   * @param purge whether to end with a purge instead of a delete. From NATS 2.11 a delete marker
   *     leaves another marker when it expires. NATS 2.9.10 drops events from wildcard watches on a
   *     purge.
   */
  public PlainRecord(
      String key,
      String id,
      Bytes value,
      LocksOptions options,
      Requester requester,
      boolean purge) {
    this.purge = purge;
    this.key = key;
    this.id = id;
    this.owner = options.owner();
    this.purpose = LockRecord.purposeOf(options);
    this.origin = Origin.of(options, requester);
    this.ttl = options.leaseTtl();
    this.value = value;
    this.accepted = value;
  }

  /** Lets the first create replace a known marker, which saves two round trips. */
  public void replacing(long markerRevision) {
    marker = markerRevision;
  }

  @Override
  public CompletionStage<Long> create(Bucket bucket) {
    long expected = marker;
    marker = 0;
    if (expected == 0) {
      return LeasedKey.super.create(bucket);
    }
    Bytes initial = value;
    return bucket
        .updateAsync(key, initial, expected, options(0, 0))
        .thenApply(revision -> replacedAt = revision)
        .exceptionallyCompose(error ->
            Waiting.causeOf(error) instanceof WrongRevisionException
                ? bucket.createAsync(key, initial, options(0, 0))
                : CompletableFuture.failedStage(error));
  }

  /**
   * Returns whether {@code found} is the acknowledged write that replaced the known marker. An
   * entry with the same ID may instead be from an unanswered create in a bucket that was since
   * deleted.
   */
  public boolean replacedMarkerWith(Entry found) {
    return found.revision() == replacedAt && wrote(found);
  }

  /** Returns whether the record was created by replacing the known marker. */
  public boolean replacedMarker() {
    return replacedAt != 0;
  }

  public String id() {
    return id;
  }

  /** Runs an update after all earlier ones have called {@link #shown}. */
  public void inTurn(Runnable show) {
    shows.add(show);
    if (shows.size() == 1) {
      show.run();
    }
  }

  /** Completes the current update and starts the next. */
  public void shown() {
    shows.remove();
    if (!shows.isEmpty()) {
      shows.element().run();
    }
  }

  /** Sets the value that the following renewals write. */
  public void show(Bytes newValue, Consumer<Throwable> whenRefused) {
    value = newValue;
    onRefusal = whenRefused;
  }

  /** Records that the store accepted a value. */
  public void accepted(Bytes shown) {
    accepted = shown;
  }

  /** Reverts to the last accepted value, so that a rejected value does not lose the lock. */
  @Override
  public void refused(Bytes sent, Throwable error) {
    if (sent.equals(value) && !value.equals(accepted)) {
      value = accepted;
      onRefusal.accept(error);
    }
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public Duration ttl() {
    return ttl;
  }

  @Override
  public Bytes value() {
    return value;
  }

  @Override
  public WriteOptions options(long number, long created) {
    return WriteOptions.DEFAULT.headers(
        origin.addTo(purpose.addTo(LockRecord.ownLease(id, owner, number, created))));
  }

  @Override
  public boolean isShared() {
    return LockKeys.isLock(key);
  }

  @Override
  public boolean wrote(Entry found) {
    return LockRecord.belongsTo(found, id);
  }

  /** Retries on a conflict, because a renewal in flight may change the revision. */
  @Override
  public CompletionStage<Boolean> end(Bucket bucket, LeaseRef instance, long revision) {
    return (purge ? bucket.purgeAsync(key, revision) : bucket.deleteAsync(key, revision))
        .thenApply(ended -> true)
        .exceptionallyCompose(error ->
            Waiting.causeOf(error) instanceof WrongRevisionException
                ? endWhereItIs(bucket, instance)
                : CompletableFuture.failedStage(error));
  }

  private CompletionStage<Boolean> endWhereItIs(Bucket bucket, LeaseRef instance) {
    return bucket
        .getAsync(key)
        .thenCompose(found ->
            found.isPresent() && wrote(found.get())
                ? end(bucket, instance, found.get().revision())
                : CompletableFuture.completedStage(false));
  }
}
