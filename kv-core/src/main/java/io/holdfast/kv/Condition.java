package io.holdfast.kv;

/**
 * A precondition that is checked atomically with a write. All conditions see the state before the
 * write. Immutable.
 *
 * <p>An entry is <em>live</em> if it is the newest entry of its key and is not a marker.
 */
public sealed interface Condition {
  /**
   * Requires the newest value or marker of {@code key} to have {@code revision}, which is at least
   * 1.
   */
  record KeyAt(String key, long revision) implements Condition {}

  /** Requires {@code key} to be absent: never written, expired or deleted. */
  record KeyAbsent(String key) implements Condition {}

  /**
   * Requires {@code key} to have no retained entry, not even a marker. Equivalent to {@code
   * Nats-Expected-Last-Subject-Sequence: 0}.
   */
  record KeyUntraced(String key) implements Condition {}

  /** Requires {@code key} to have a current value. */
  record KeyLive(String key) implements Condition {}

  /** Requires {@code lease} to be alive. */
  record LeaseAlive(LeaseRef lease) implements Condition {}

  /**
   * Requires the oldest live entry under {@code prefix} to have {@code revision}, or not to exist
   * if the revision is 0.
   */
  record OldestUnder(String prefix, long revision) implements Condition {}

  /**
   * Requires the newest live entry under {@code prefix} to have {@code revision}, or not to exist
   * if the revision is 0.
   */
  record NewestUnder(String prefix, long revision) implements Condition {}

  /** Requires fewer than {@code count} live keys under {@code prefix}. The count is at least 1. */
  record FewerUnder(String prefix, long count) implements Condition {}

  /**
   * Requires the newest value or marker matching {@code filter} to have {@code revision}, or not to
   * exist if the revision is 0.
   */
  record NewestMatching(String filter, long revision) implements Condition {}

  /** Requires the bucket's last revision to be {@code revision}. */
  record BucketAt(long revision) implements Condition {}

  /**
   * Requires the bucket's newest entry to have the NATS message ID {@code id}, or no ID if the
   * string is empty.
   */
  record LastMessageId(String id) implements Condition {}
}
