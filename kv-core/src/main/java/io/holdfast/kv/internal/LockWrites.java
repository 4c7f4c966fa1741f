package io.holdfast.kv.internal;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import java.util.List;

/**
 * Recognizes the writes of the lock protocol, for clients and servers alike. Its renewals and
 * releases are the only writes with priority (guarantee G35). They declare themselves by the
 * protocol's keys and headers, which every release has used; the form of a write never counts.
 */
public final class LockWrites {
  private static final String LEASE = "lease.";
  private static final String LOCK = "lock.";
  private static final String QUEUE = "queue.";
  private static final String EVICTION = "evicted.lease=2E";
  private static final String[] PREFIXES = {LEASE, LOCK, QUEUE, EVICTION, "rw.", "semaphore."};
  private static final String RESTING = "Lock-Resting";
  private static final int ID_DIGITS = 32;

  private LockWrites() {}

  /**
   * Returns whether a write renews a lease, or ends a lease, a hold or a wait. Every operation must
   * qualify, so that adding a release gives no priority to other changes.
   */
  public static boolean hasPriority(List<Operation> operations) {
    for (Operation operation : operations) {
      if (!renews(operation) && !releases(operation)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a lock client makes this write for its own records. */
  public static boolean isOfProtocol(List<Operation> operations) {
    Operation first = operations.get(0);
    return first.headers().first(LockLayout.OWNER).isPresent() || hasPriority(operations);
  }

  /** Returns whether an operation renews a lease. On plain NATS, locks and tickets are leases. */
  public static boolean renews(Operation operation) {
    return isProtocolKey(operation.key()) && LockLayout.isRenewal(operation.headers());
  }

  /** Returns whether an operation removes a lock or ticket on plain NATS. */
  public static boolean releasesPlainLock(Operation operation, List<Condition> conditions) {
    return !(operation instanceof Operation.Put)
        && (operation.key().startsWith(LOCK)
            || (operation.key().startsWith(QUEUE) && endsWithId(operation.key())))
        && !conditions.isEmpty();
  }

  /** Returns whether an operation is the notice that precedes an eviction. */
  public static boolean isEvictionNotice(Operation operation) {
    return operation instanceof Operation.Delete && operation.key().startsWith(EVICTION);
  }

  /** Returns whether a filter matches only eviction notices. */
  public static boolean isForEvictions(String filter) {
    return filter.startsWith(EVICTION);
  }

  /** Returns whether a write with priority can have this key. */
  public static boolean isProtocolKey(String key) {
    for (String prefix : PREFIXES) {
      if (key.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a caller that holds a lock, or waits for a lock, a latch or a barrier, may
   * depend on a watch with this filter.
   */
  public static boolean isAwaited(String filter) {
    return isProtocolKey(filter) || filter.startsWith("latch.") || filter.startsWith("barrier.");
  }

  private static boolean releases(Operation operation) {
    String key = operation.key();
    if (operation instanceof Operation.HandOver handOver) {
      return key.startsWith(LOCK) && handOver.queue().startsWith(QUEUE);
    }
    if (operation instanceof Operation.Put) {
      return key.startsWith(LOCK) && operation.headers().first(RESTING).isPresent();
    }
    // The protocol's markers expire. Those of a delete or purge by hand do not.
    return operation.ttl().isFinite() && isProtocolKey(key) && endsWithId(key);
  }

  /** Leases, tickets and shared holds end with a random ID, and further permits with a number. */
  private static boolean endsWithId(String key) {
    int from = key.lastIndexOf('.') + 1;
    int end = from;
    while (end < key.length() && Character.digit(key.charAt(end), 16) >= 0) {
      end++;
    }
    return end - from == ID_DIGITS && (end == key.length() || key.charAt(end) == '-');
  }
}
