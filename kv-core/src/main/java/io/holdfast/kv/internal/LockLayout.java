package io.holdfast.kv.internal;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Headers;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The markers by which code outside {@code kv-locks} recognizes the records of lock and lease
 * clients. All are stored, so none may change; see {@code docs/contributing/lock-protocol.md}.
 */
public final class LockLayout {
  /** The header of a lease, with its renewal number. */
  public static final String RENEWAL = "Lease-Renewal";

  /** The header of every record that a recipe writes, with the client's label. */
  public static final String OWNER = "Lock-Owner";

  /** The header of a hold or ticket, with the ID of its attempt. */
  public static final String ATTEMPT = "Lock-Attempt";

  /** The prefix of the keys of group members, which a granted lease cannot attach. */
  public static final String MEMBER_PREFIX = "member.";

  /** The key filter of leases. */
  public static final String LEASES = "lease.*";

  /** The key filter of group members. */
  public static final String MEMBERS = MEMBER_PREFIX + "*.*";

  /** The key filter of mutexes, leaderships and partitions. */
  public static final String MUTEXES = "lock.*";

  /** The key filters of all holds. */
  public static final List<String> HOLDS = List.of(MUTEXES, "rw.*.held.>", "semaphore.*.held.*");

  /** The key filters of all tickets. */
  public static final List<String> TICKETS =
      List.of("queue.*.*.*", "rw.*.queue.>", "semaphore.*.queue.*");

  public static final String LOCKS_BUCKET = "locks";
  public static final String ELECTIONS_BUCKET = "elections";
  public static final String LEASES_BUCKET = "leases";

  private static final String PURPOSE = "Lock-Purpose";
  private static final String DESCRIPTION_PREFIX = "leases, tickets and locks";

  /** The description of a bucket that a lock or lease client has created. */
  public static final String DESCRIPTION =
      DESCRIPTION_PREFIX + "; see docs/contributing/lock-protocol.md";

  /** What a hold, ticket or lease is for. */
  public enum Purpose {
    /** A lock, or the session of a lock client. It is stored without a header. */
    LOCK,
    /** A leadership, or a candidate for it. */
    ELECTION,
    /** The ownership of a partition. */
    PARTITION,
    /** A lease that an application was granted for its own keys. */
    LEASE,
    /** The lease of a group member. */
    MEMBER;

    private final String id = name().toLowerCase(Locale.ROOT);

    /** Returns the value of the header. */
    public String id() {
      return id;
    }

    /** Returns the purpose with this ID, or empty if this release does not know it. */
    public static Optional<Purpose> withId(String id) {
      for (Purpose purpose : values()) {
        if (purpose.id.equals(id)) {
          return Optional.of(purpose);
        }
      }
      return Optional.empty();
    }

    /** Returns the recorded purpose. Locks and the first three releases record none. */
    public static Optional<Purpose> in(Headers headers) {
      return headers.first(PURPOSE).flatMap(Purpose::withId);
    }

    /** Adds this purpose to the headers of a record. */
    public Headers addTo(Headers headers) {
      return this == LOCK ? headers : headers.plus(PURPOSE, id);
    }
  }

  private LockLayout() {}

  /** Returns whether a record with these headers is a lease that a client renews. */
  public static boolean isLease(Headers headers) {
    return headers.first(RENEWAL).isPresent();
  }

  /** Returns whether a write with these headers renews a lease, as opposed to creating it. */
  public static boolean isRenewal(Headers headers) {
    return headers.first(RENEWAL).filter(number -> !number.equals("0")).isPresent();
  }

  /** Returns whether a record with these headers is a hold or a ticket. */
  public static boolean isHoldOrTicket(Headers headers) {
    return headers.first(ATTEMPT).isPresent();
  }

  /** Returns whether a record announces a group member. The state machine depends on this. */
  public static boolean isMember(String key, Headers headers) {
    return key.startsWith(MEMBER_PREFIX) && headers.first(OWNER).isPresent();
  }

  /** Returns whether a lock or lease client created the bucket. */
  public static boolean isCreatedByClient(BucketConfig bucket) {
    return bucket.description().startsWith(DESCRIPTION_PREFIX);
  }

  /** Returns whether the bucket is known to be for locks, so that removing a key can end a hold. */
  public static boolean isLockBucket(BucketConfig bucket) {
    return isCreatedByClient(bucket) || isDefaultLockBucket(bucket.name());
  }

  /** Returns whether locks or elections use this bucket by default. */
  public static boolean isDefaultLockBucket(String name) {
    return name.equals(LOCKS_BUCKET) || name.equals(ELECTIONS_BUCKET);
  }

  /**
   * Returns whether lock clients accept the bucket. On plain NATS its settings are those of any
   * bucket with a TTL, so only the description identifies it.
   */
  public static boolean canHoldLocks(BucketConfig bucket) {
    return bucket.history() == 1
        && ((bucket.flags().perKeyTtl() && bucket.ttl().isZero()) || isCreatedByClient(bucket));
  }
}
