package io.holdfast.locks.simulation;

/** Checks the table after each log entry that changes it, before any client is notified. */
interface SharedChecker {
  /** {@code holder} is admitted by this entry; the table still shows what was before. */
  default void admitted(SharedTable.Place holder, SharedTable.Standing before, SharedTable table) {}

  /** An entry has been applied as a whole. */
  default void settled(SharedTable after) {}
}
