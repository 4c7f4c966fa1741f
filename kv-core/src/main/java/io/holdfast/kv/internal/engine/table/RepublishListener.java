package io.holdfast.kv.internal.engine.table;

/** Receives the entries that buckets republish. */
@FunctionalInterface
public interface RepublishListener {
  /**
   * Receives an entry once it is readable. Called in write order on the apply thread, so it must
   * not block. Entries written before registration or loaded from a snapshot are not delivered.
   */
  void republished(Republication republication);
}
