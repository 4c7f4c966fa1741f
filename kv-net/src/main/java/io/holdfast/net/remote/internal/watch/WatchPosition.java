package io.holdfast.net.remote.internal.watch;

import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.net.remote.internal.request.StreamClient.BucketState;
import io.holdfast.net.remote.internal.watch.ConsumerRequest.Policy;

/**
 * Tracks a watch's progress and decides where it resumes (guarantees G20 to G22). Confined to the
 * watch's mailbox, except for {@link #revision}.
 */
final class WatchPosition {
  private final Start start;

  /**
   * All matching entries up to this revision have been delivered. 0 before the first entry of a
   * listing.
   */
  private volatile long revision;

  /** The last revision that the bucket is known to have had. */
  private long known;

  private long incarnation = -1;
  private boolean listing;
  private boolean synced;
  private boolean stalled;

  WatchPosition(Start start) {
    this.start = start;
  }

  long revision() {
    return revision;
  }

  boolean synced() {
    return synced;
  }

  /**
   * Updates the position from the bucket's state on each start. Returns true if the watch must
   * resync.
   */
  boolean update(BucketState bucketState) {
    boolean resync;
    if (incarnation < 0) {
      incarnation = bucketState.incarnation();
      begin(bucketState);
      resync = start instanceof Start.From && lost(bucketState);
    } else {
      resync = needsResync(bucketState);
    }
    known = bucketState.lastRevision();
    return resync;
  }

  /** Returns whether the bucket was recreated, compacted past this position or rolled back. */
  boolean needsResync(BucketState bucketState) {
    return incarnation != bucketState.incarnation()
        || (!freshListing() && (lost(bucketState) || wasRolledBack(bucketState)));
  }

  private void begin(BucketState bucketState) {
    if (start instanceof Start.From from) {
      revision = Math.max(0, from.revision() - 1);
    } else if (start instanceof Start.Updates) {
      revision = bucketState.lastRevision();
    } else {
      listing = true;
    }
  }

  /** Resets the position so that the watch reloads the latest entries. */
  void relist(BucketState bucketState) {
    incarnation = bucketState.incarnation();
    revision = 0;
    listing = true;
    synced = false;
  }

  private boolean lost(BucketState bucketState) {
    return revision < bucketState.traceFloor();
  }

  /**
   * Detects a rollback, such as a restore. Does not use {@link #revision}, because a watch may
   * start at a future revision.
   */
  private boolean wasRolledBack(BucketState bucketState) {
    return bucketState.fresh() && bucketState.lastRevision() < known;
  }

  private boolean freshListing() {
    return listing && !synced && revision == 0;
  }

  /**
   * Returns the start policy of the next consumer. {@link Policy#FROM} starts after {@link
   * #revision}.
   */
  Policy policy(boolean relisted) {
    if (start instanceof Start.History && !relisted) {
      return freshListing() ? Policy.ALL : Policy.FROM;
    }
    return freshListing() || (listing && stalled) ? Policy.LATEST : Policy.FROM;
  }

  /**
   * Makes a listing of the latest entries start again; the watch skips those up to {@link
   * #revision}. Resuming instead would deliver the old values of deleted keys, whose markers a
   * compaction may remove before they follow.
   */
  void stalled() {
    stalled = true;
  }

  /** Records that all matching entries up to {@code reached} have been delivered. */
  void advance(long reached) {
    if (reached > revision) {
      revision = reached;
      known = Math.max(known, reached);
    }
  }

  /** Marks the initial state as complete. */
  void sync() {
    synced = true;
    stalled = false;
  }

  long incarnation() {
    return incarnation;
  }
}
