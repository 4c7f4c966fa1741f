package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The contents of a session's lease key.
 *
 * @param owner the display name of the client
 * @param ttl the lifetime of the key after each renewal
 * @param purpose tells a restore what the lease could have protected
 */
public record LeaseRecord(String key, String owner, Duration ttl, Purpose purpose)
    implements LeasedKey {
  static final String RENEWAL = LockLayout.RENEWAL;
  static final String OWNER = LockLayout.OWNER;

  /** Creates the lease of a lock client. */
  public static LeaseRecord ofSession(String key, LocksOptions options) {
    return new LeaseRecord(key, options.owner(), options.leaseTtl(), Purpose.LOCK);
  }

  @Override
  public Bytes value() {
    return Bytes.utf8(owner);
  }

  @Override
  public WriteOptions options(long number, long created) {
    var headers = LockRecord.ownerHeaders(owner).plus(RENEWAL, Long.toString(number));
    return WriteOptions.DEFAULT.ttl(ttl).headers(purpose.addTo(headers));
  }

  /** Returns the sequence number of the renewal that wrote {@code entry}. */
  public static long renewalOf(Entry entry) {
    return entry.headers().first(RENEWAL).map(Long::parseLong).orElse(0L);
  }

  /** Returns the label of the client that wrote {@code entry}, or an empty string. */
  static String ownerOf(Entry entry) {
    return entry.headers().first(OWNER).map(LockKeys::decode).orElse("");
  }

  /** Always true, because the key name is random. */
  @Override
  public boolean wrote(Entry found) {
    return true;
  }

  /** Deletes the lease, and with it all keys that it owns. */
  @Override
  public CompletionStage<Boolean> end(Bucket bucket, LeaseRef instance, long revision) {
    var end =
        Transaction.when(new Condition.LeaseAlive(instance))
            .then(new Operation.Purge(key, Headers.NONE, MarkerTimes.MARKER))
            .build();
    return bucket.commitAsync(end).thenApply(Transaction.Result.Committed.class::isInstance);
  }

  /** Derives the loss reason from the history of the lease key. */
  public static LossReason reasonIn(List<Entry> history) {
    boolean byHand =
        !history.isEmpty() && history.get(history.size() - 1).reason() == MarkerReason.CLIENT;
    return byHand ? new LossReason.Forced() : new LossReason.Expired();
  }
}
