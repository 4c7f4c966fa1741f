package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.WriteOptions;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The key that a lease renews, and its contents. */
public interface LeasedKey {
  /** Returns the key. It must be unique unless {@link #wrote} inspects the entry. */
  String key();

  /** Returns the lifetime of the key after each renewal. */
  Duration ttl();

  Bytes value();

  /**
   * Returns the write options of renewal {@code number}, where 0 is the creation.
   *
   * @param created the creation revision, or 0 if it is not known yet
   */
  WriteOptions options(long number, long created);

  /**
   * Called when a renewal with the value {@code sent} fails with an error that is not retryable.
   */
  default void refused(Bytes sent, Throwable error) {}

  /** Creates the key if it has no value, and completes with its revision. */
  default CompletionStage<Long> create(Bucket bucket) {
    return bucket.createAsync(key(), value(), options(0, 0));
  }

  /** Returns whether other clients create the same key. */
  default boolean isShared() {
    return false;
  }

  /** Returns whether this lease wrote the live entry {@code found}. */
  boolean wrote(Entry found);

  /** Deletes the lease, last seen at {@code revision}, and completes with whether it was alive. */
  CompletionStage<Boolean> end(Bucket bucket, LeaseRef instance, long revision);
}
