package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.Headers;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.WriteOptions;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.internal.LockLayout.Purpose;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.LocksOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a lock entry or ticket.
 *
 * @param attempt the ID of the holding or waiting attempt
 * @param lease the lease that owns the key
 * @param owner the display name of the client
 * @param value the application's value
 * @param purpose what the lock is for
 * @param origin where it was requested
 */
public record LockRecord(
    String attempt, LeaseRef lease, String owner, Bytes value, Purpose purpose, Origin origin) {
  private static final String ATTEMPT = LockLayout.ATTEMPT;
  private static final String LEASE = "Lock-Lease";
  private static final String OWNER = LockLayout.OWNER;
  private static final String HOST = "Lock-Host";
  private static final String GRANT = "Lock-Grant";
  private static final String SINCE = "Lock-Since";
  private static final String RESTING = "Lock-Resting";
  private static final String GRANTED = "Lock-Granted";

  /** Creates a record without an origin. */
  public LockRecord(String attempt, LeaseRef lease, String owner, Bytes value, Purpose purpose) {
    this(attempt, lease, owner, value, purpose, Origin.UNKNOWN);
  }

  /** Creates the record of a client with these options. */
  public static LockRecord of(String attempt, LeaseRef lease, LocksOptions options, Bytes value) {
    return new LockRecord(attempt, lease, options.owner(), value, purposeOf(options));
  }

  static Purpose purposeOf(LocksOptions options) {
    return Purpose.withId(options.purpose()).orElseThrow();
  }

  /** Returns this record with another value. */
  public LockRecord withValue(Bytes next) {
    return new LockRecord(attempt, lease, owner, next, purpose, origin);
  }

  /** Returns this record with another origin. */
  public LockRecord withOrigin(Origin next) {
    return new LockRecord(attempt, lease, owner, value, purpose, next);
  }

  /** Decodes an entry. Returns null for a marker or an entry that no lock client wrote. */
  public static @Nullable LockRecord of(Entry entry) {
    if (entry.isMarker()) {
      return null;
    }
    var headers = entry.headers();
    String attempt = headers.first(ATTEMPT).orElse("");
    if (attempt.isEmpty()) {
      return null;
    }
    try {
      var lease =
          isOwnLease(entry)
              ? new LeaseRef(entry.key(), grantRevision(entry))
              : LeaseRef.parse(headers.first(LEASE).orElse(""));
      String owner = LockKeys.decode(headers.first(OWNER).orElse(""));
      return new LockRecord(
          attempt,
          lease,
          owner,
          entry.value(),
          Purpose.in(headers).orElse(Purpose.LOCK),
          Origin.in(headers));
    } catch (HoldfastException foreign) {
      return null;
    }
  }

  /** Returns whether {@code entry} is live and belongs to {@code attempt}. */
  public static boolean belongsTo(Entry entry, String attempt) {
    return !entry.isMarker() && entry.headers().first(ATTEMPT).filter(attempt::equals).isPresent();
  }

  /** Returns whether the entry is renewed directly, as on plain NATS. */
  private static boolean isOwnLease(Entry entry) {
    return LockLayout.isLease(entry.headers());
  }

  /**
   * Returns the headers of a lock or ticket on plain NATS.
   *
   * @param renewal the renewal number, or 0 for the creation
   * @param created the creation revision, or 0 if it is not known yet
   */
  static Headers ownLease(String attempt, String owner, long renewal, long created) {
    var headers =
        Headers.of(
            ATTEMPT,
            attempt,
            OWNER,
            LockKeys.encode(owner),
            HOST,
            LockKeys.encode(HostLabel.HERE),
            LeaseRecord.RENEWAL,
            Long.toString(renewal));
    return created == 0 ? headers : headers.plus(GRANT, Long.toString(created));
  }

  /** Returns whether the lock was released but is within its minimum hold time. */
  public static boolean isResting(Entry entry) {
    return !entry.isMarker() && entry.headers().first(RESTING).isPresent();
  }

  /** Removes a granted ticket. Must directly follow the grant operation in the same transaction. */
  public static Operation.Delete removeGranted(String key) {
    return new Operation.Delete(key, Headers.of(GRANTED, "1"), MarkerTimes.SETTLING);
  }

  /** Hands the lock to the oldest ticket under {@code queue}, or frees it if there is none. */
  static Operation.HandOver handOver(String lock, String queue) {
    return new Operation.HandOver(
        lock, queue, Headers.of(GRANTED, "1"), MarkerTimes.SETTLING, MarkerTimes.MARKER);
  }

  /** Returns the operation that notifies this holder of its eviction. */
  public Operation.Delete notice(String evictor) {
    var headers = ownerHeaders(evictor);
    return new Operation.Delete(LockKeys.eviction(lease, attempt), headers, MarkerTimes.SETTLING);
  }

  /** Returns the headers that {@link #label} reads. */
  static Headers ownerHeaders(String owner) {
    return Headers.of(OWNER, LockKeys.encode(owner), HOST, LockKeys.encode(HostLabel.HERE));
  }

  /** Returns the owner and host of an entry for display, or an empty string. */
  public static String label(Entry entry) {
    String owner = entry.headers().first(OWNER).map(LockKeys::decode).orElse("");
    String host = entry.headers().first(HOST).map(LockKeys::decode).orElse("");
    return host.isEmpty() ? owner : owner + " on " + host;
  }

  /** Returns the revision of the grant that removed a ticket, or 0 if it was not granted. */
  public static long grantBefore(Entry marker) {
    return marker.headers().first(GRANTED).isPresent() ? marker.revision() - 1 : 0;
  }

  /** Returns the revision at which the lock was granted. */
  public static long grantRevision(Entry lock) {
    try {
      return lock.headers()
          .first(GRANT)
          .map(Long::parseLong)
          .filter(grant -> grant >= 0)
          .orElse(lock.revision());
    } catch (NumberFormatException damaged) {
      return lock.revision();
    }
  }

  /** Returns the fencing token of the lock's grant. */
  public static FencingToken token(Entry lock) {
    return new FencingToken(lock.bucket().incarnation(), grantRevision(lock));
  }

  /** Describes the holder of a live lock entry. */
  public static LockStatus.Holder holder(Entry lock) {
    var record = of(lock);
    Origin origin = record == null ? Origin.UNKNOWN : record.origin;
    return new LockStatus.Holder(
        record == null ? "" : record.owner,
        lock.headers().first(HOST).map(LockKeys::decode).orElse(""),
        token(lock),
        lock.value(),
        lock.owner(),
        Grant.of(lock).since().orElse(lock.created()),
        grip(lock),
        origin.application(),
        origin.thread(),
        origin.trace());
  }

  private static LockStatus.Grip grip(Entry lock) {
    if (isForeign(lock)) {
      return LockStatus.Grip.FOREIGN;
    }
    return isResting(lock) ? LockStatus.Grip.RESTING : LockStatus.Grip.HELD;
  }

  /**
   * Returns whether a live ticket is malformed or has no lease, and would block the queue forever.
   */
  public static boolean isForeignTicket(Entry ticket) {
    return ticket.owner().isEmpty() || of(ticket) == null;
  }

  /** Returns whether a live lock entry is malformed or would never expire. */
  public static boolean isForeign(Entry lock) {
    boolean ends =
        lock.owner().isPresent() || isOwnLease(lock) || (isResting(lock) && lock.ttl().isFinite());
    return !ends || of(lock) == null;
  }

  /**
   * The original grant, which is preserved when the lock entry is rewritten.
   *
   * @param revision the revision of the grant
   * @param since the store's timestamp of the grant, if known
   */
  public record Grant(long revision, Optional<Instant> since) {
    /** Reads the grant from the headers of a rewritten entry, or else from the entry itself. */
    public static Grant of(Entry lock) {
      boolean rewritten = lock.headers().first(GRANT).isPresent();
      return new Grant(
          grantRevision(lock),
          rewritten
              ? lock.headers().first(SINCE).flatMap(Grant::parse)
              : Optional.of(lock.created()));
    }

    private static Optional<Instant> parse(String text) {
      try {
        return Optional.of(Instant.parse(text));
      } catch (DateTimeParseException damaged) {
        return Optional.empty();
      }
    }

    private Headers after(Headers headers) {
      var numbered = headers.plus(GRANT, Long.toString(revision));
      return since.map(at -> numbered.plus(SINCE, at.toString())).orElse(numbered);
    }
  }

  /** Writes this record to {@code key}, as a ticket or as a fresh grant. */
  public Operation.Put put(String key) {
    return put(key, headers());
  }

  /** Overwrites the lock entry, preserving its grant. */
  public Operation.Put rewrite(String key, Grant grant) {
    return put(key, grant.after(headers()));
  }

  /**
   * Keeps the lock unavailable for {@code time}. The entry has no owner, so it outlives the lease.
   */
  public Operation.Put rest(String key, Grant grant, Duration time) {
    var headers = grant.after(headers()).plus(RESTING, "1");
    return WriteOptions.DEFAULT.ttl(time).headers(headers).put(key, value);
  }

  private Operation.Put put(String key, Headers headers) {
    return WriteOptions.DEFAULT.ownedBy(lease).headers(headers).put(key, value);
  }

  private Headers headers() {
    var required =
        Headers.of(
            ATTEMPT,
            attempt,
            LEASE,
            lease.toString(),
            OWNER,
            LockKeys.encode(owner),
            HOST,
            LockKeys.encode(HostLabel.HERE));
    return origin.addTo(purpose.addTo(required));
  }
}
