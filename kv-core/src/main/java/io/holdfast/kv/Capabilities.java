package io.holdfast.kv;

import java.util.ArrayList;

/**
 * The features and durability of a store, which determine what locks and other recipes can
 * guarantee.
 *
 * @param description the store's type and location, for messages
 * @param ownedKeys whether leases can own keys and appear in conditions
 * @param transactions whether several conditions and operations can be applied atomically
 * @param perKeyTtl the precision of per-key TTLs, if supported
 * @param durability the durability of an acknowledged write
 * @param recommendedReplicas the replica count that a bucket should request: 3 on a NATS cluster
 *     that checks write conditions in replicated buckets, otherwise 1
 */
public record Capabilities(
    String description,
    boolean ownedKeys,
    boolean transactions,
    TtlPrecision perKeyTtl,
    Durability durability,
    int recommendedReplicas) {

  /** Describes a store whose buckets need not request replicas. */
  public Capabilities(
      String description,
      boolean ownedKeys,
      boolean transactions,
      TtlPrecision perKeyTtl,
      Durability durability) {
    this(description, ownedKeys, transactions, perKeyTtl, durability, 1);
  }

  /**
   * Checks that the store supports lease-owned keys and transactions.
   *
   * @param what the feature that needs them, as a plural noun for the error message
   * @throws InvalidArgumentException if either is unsupported
   */
  public void requireOwnedKeysAndTransactions(String what) {
    var missing = new ArrayList<String>();
    if (!ownedKeys) {
      missing.add("keys owned by a lease");
    }
    if (!transactions) {
      missing.add("transactions");
    }
    if (!missing.isEmpty()) {
      throw new InvalidArgumentException(
          what
              + " need "
              + String.join(" and ", missing)
              + ", which '"
              + description
              + "' does not support: use a Holdfast store or server");
    }
  }

  /** The precision of per-key TTLs. */
  public enum TtlPrecision {
    /** Per-key TTLs are not supported. */
    NONE,
    /** Whole seconds, at least one. */
    SECONDS,
    /** Milliseconds. */
    MILLIS
  }

  /** The durability of an acknowledged write. */
  public enum Durability {
    /** Memory only. */
    MEMORY,
    /** Written to the operating system, but not yet synced to disk. */
    RELAXED,
    /** Synced to disk on a quorum. */
    SYNCED,
    /** Depends on the configuration of a third-party server. */
    UNKNOWN
  }
}
