package io.holdfast.kv;

import io.holdfast.kv.internal.text.HeaderText;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One revision of a key: either a value or a deletion marker (tombstone). Immutable.
 *
 * <p>{@link #revision} orders all entries in a bucket and is never reused. {@link #created} is
 * informational and does not affect ordering or expiry.
 */
public class Entry {
  private final Traits traits;
  private final String key;

  /** Never modified. A {@link Bytes} wrapper would add 16 bytes to each of millions of entries. */
  private final byte[] value;

  private final long revision;
  private final long createdEpochNanos;

  /**
   * Attributes that are usually identical across entries, shared to save memory.
   *
   * @param renewedEpochNanos the time of the last keep-alive, or 0; not part of the content
   */
  private record Traits(
      BucketId bucket,
      EntryKind kind,
      MarkerReason reason,
      Headers headers,
      Ttl ttl,
      @Nullable LeaseRef owner,
      long renewedEpochNanos) {
    /** Replaces the generated {@code equals}, whose runtime linking slows log replay at startup. */
    boolean same(Traits other) {
      return renewedEpochNanos == other.renewedEpochNanos && sameContent(other);
    }

    Traits renewedAt(long epochNanos) {
      return new Traits(bucket, kind, reason, headers, ttl, owner, epochNanos);
    }

    boolean sameContent(Traits other) {
      return kind == other.kind
          && reason == other.reason
          && bucket.incarnation() == other.bucket.incarnation()
          && bucket.name().equals(other.bucket.name())
          && headers.equals(other.headers)
          && ttl.nanos() == other.ttl.nanos()
          && Objects.equals(owner, other.owner);
    }
  }

  /**
   * Creates an entry.
   *
   * @param bucket the containing bucket
   * @param key the key
   * @param kind whether this is a value or a marker
   * @param reason why the marker was written; ignored for values
   * @param value the value, empty for markers
   * @param headers the stored headers
   * @param revision the bucket-wide revision
   * @param createdEpochNanos the wall-clock creation time
   * @param ttl the entry's TTL
   * @param owner the owning lease, or null
   */
  public Entry(
      BucketId bucket,
      String key,
      EntryKind kind,
      MarkerReason reason,
      Bytes value,
      Headers headers,
      long revision,
      long createdEpochNanos,
      Ttl ttl,
      @Nullable LeaseRef owner) {
    this.traits = new Traits(bucket, kind, reason, headers, ttl, owner, 0);
    this.key = key;
    this.value = value.unwrapped();
    this.revision = revision;
    this.createdEpochNanos = createdEpochNanos;
  }

  /**
   * Copies an entry, for a store that keeps fields of its own beside it.
   *
   * @param entry the content
   * @param like an entry with which to share equal attributes, or null
   */
  protected Entry(Entry entry, @Nullable Entry like) {
    this(like != null && like.traits.same(entry.traits) ? like.traits : entry.traits, entry);
  }

  private Entry(Traits traits, Entry entry) {
    this.traits = traits;
    this.key = entry.key;
    this.value = entry.value;
    this.revision = entry.revision;
    this.createdEpochNanos = entry.createdEpochNanos;
  }

  /** Returns the bucket's name and incarnation. */
  public final BucketId bucket() {
    return traits.bucket;
  }

  /** Returns the key. */
  public final String key() {
    return key;
  }

  /** Returns the entry type: value, delete marker or purge marker. */
  public final EntryKind kind() {
    return traits.kind;
  }

  /** Returns why the marker was written, or {@link MarkerReason#CLIENT} for a value. */
  public final MarkerReason reason() {
    return traits.reason;
  }

  /** Returns whether this is a delete or purge marker. */
  public final boolean isMarker() {
    return traits.kind.isMarker();
  }

  /** Returns the value, which is empty for a marker. */
  public final Bytes value() {
    return Bytes.wrap(value);
  }

  /** Returns the headers stored with the entry. */
  public final Headers headers() {
    return traits.headers;
  }

  /**
   * Returns the authenticated user who wrote this entry. A Holdfast server with users records one,
   * except in buckets of locks and leases. On plain NATS, it is whatever the writer has put in the
   * header {@code Holdfast-Author}.
   */
  public final Optional<String> author() {
    return traits.headers.first(HeaderText.AUTHOR).map(HeaderText::decode);
  }

  /** Returns the bucket-wide revision, which is at least 1. */
  public final long revision() {
    return revision;
  }

  /** Returns the wall-clock time of the write. */
  public final Instant created() {
    return Instant.ofEpochSecond(
        Math.floorDiv(createdEpochNanos, 1_000_000_000L),
        Math.floorMod(createdEpochNanos, 1_000_000_000L));
  }

  /** Returns {@link #created} in nanoseconds since the epoch. */
  public final long createdEpochNanos() {
    return createdEpochNanos;
  }

  /**
   * Returns when the TTL last started, in nanoseconds since the epoch: at the renewal of a lease,
   * or else at the write. An entry from a watch may lack the renewals.
   */
  public final long renewedEpochNanos() {
    return Math.max(createdEpochNanos, traits.renewedEpochNanos);
  }

  /** Returns an equal entry with this {@link #renewedEpochNanos}. */
  public final Entry renewedAt(long epochNanos) {
    return epochNanos > createdEpochNanos ? new Entry(traits.renewedAt(epochNanos), this) : this;
  }

  /** Returns the TTL that the entry was written with. */
  public final Ttl ttl() {
    return traits.ttl;
  }

  /** Returns the lease that owns the key at this revision, if any. */
  public final Optional<LeaseRef> owner() {
    return Optional.ofNullable(traits.owner);
  }

  /** Returns the fencing token of this revision. */
  public final FencingToken token() {
    return new FencingToken(traits.bucket.incarnation(), revision);
  }

  /** Returns the total size of the UTF-8 key, headers and value, in bytes. */
  public final long size() {
    return (long) Names.utf8Length(key) + traits.headers.block().length() + value.length;
  }

  /** Compares by content, ignoring the extra fields of a subclass. */
  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof Entry that
        && revision == that.revision
        && key.equals(that.key)
        && createdEpochNanos == that.createdEpochNanos
        && traits.sameContent(that.traits)
        && Arrays.equals(value, that.value);
  }

  @Override
  public final int hashCode() {
    return Objects.hash(traits.bucket, key, revision);
  }

  @Override
  public final String toString() {
    return traits.bucket.name()
        + "/"
        + key
        + "@"
        + revision
        + " "
        + traits.kind
        + (isMarker() ? "(" + traits.reason + ")" : " " + value());
  }
}
