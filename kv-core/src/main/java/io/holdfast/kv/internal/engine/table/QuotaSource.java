package io.holdfast.kv.internal.engine.table;

/** How a store got its quota. The order is part of the snapshot format, so only append. */
public enum QuotaSource {
  /**
   * The store follows the rules of the first release: no default, no reserve for locks and no
   * surcharges. A cluster leaves this state once all its nodes report their heaps.
   */
  LEGACY,
  /** The quota is derived from the smallest heap of any node. */
  DEFAULT,
  /** An operator has set or removed the quota. */
  EXPLICIT
}
