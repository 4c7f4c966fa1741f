package io.holdfast.net.remote;

import io.holdfast.kv.WatchOptions.Start;
import io.holdfast.net.remote.ConsumerRequest.Policy;
import io.holdfast.net.remote.Streams.Standing;

/**
 * Tracks a watch's progress and decides where it resumes (guarantees G20 to G22). Confined to the watch's mailbox, except for {@link #revision}.
 */
final class WatchPosition {
  private final Start start;

  /**
 * All matching entries up to this revision have been delivered. 0 before the first entry of a listing.
 */
  private volatile long revision;

  /** The last revision that the bucket is known to have had. */
  private long known;

  private long incarnation = -1;
  private boolean listing;
  private boolean synced;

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
 * Updates the position from the bucket's state on each start. Returns true if the watch must resync.
 */
  boolean arrive(Standing standing) {
    boolean forget;
    if (incarnation < 0) {
      incarnation = standing.incarnation();
      begin(standing);
      forget = start instanceof Start.From && lost(standing);
    } else {
      forget = isOvertaken(standing);
    }
    known = standing.lastRevision();
    return forget;
  }

  /**
 * Returns whether the bucket was recreated, compacted past this position or rolled back.
 */
  boolean isOvertaken(Standing standing) {
    return incarnation != standing.incarnation()
        || (!freshListing() && (lost(standing) || wentBack(standing)));
  }

  private void begin(Standing standing) {
    if (start instanceof Start.From from) {
      revision = Math.max(0, from.revision() - 1);
    } else if (start instanceof Start.Updates) {
      revision = standing.lastRevision();
    } else {
      listing = true;
    }
  }

  /**
 * Resets the position so that the watch reloads the latest entries.
 */
  void relist(Standing standing) {
    incarnation = standing.incarnation();
    revision = 0;
    listing = true;
    synced = false;
  }

  private boolean lost(Standing standing) {
    return revision < standing.traceFloor();
  }

  /**
 * Detects a rollback, such as a restore. Does not use {@link #revision}, because a watch may start at a future revision.
 */
  private boolean wentBack(Standing standing) {
    return standing.fresh() && standing.lastRevision() < known;
  }

  private boolean freshListing() {
    return listing && !synced && revision == 0;
  }

  /**
 * Returns the start policy of the next consumer. {@link Policy#FROM} starts after {@link #revision}.
 */
  Policy policy(boolean relisted) {
    if (!freshListing()) {
      return Policy.FROM;
    }
    return start instanceof Start.History && !relisted ? Policy.ALL : Policy.LATEST;
  }

  /**
 * Records that all matching entries up to {@code reached} have been delivered.
 */
  void advance(long reached) {
    if (reached > revision) {
      revision = reached;
      known = Math.max(known, reached);
    }
  }

  /**
 * Marks the initial state as complete.
 */
  void sync() {
    synced = true;
  }

  long incarnation() {
    return incarnation;
  }
}
