package io.holdfast.locks.simulation;

/** Checks the lock table after each log entry that changes it, before any client is notified. */
interface LockChecker {
  /** {@code grant} has just been written; the table still shows the tickets from before. */
  default void granted(LockTable.Grant grant, LockTable before) {}

  /** An entry has been applied as a whole. */
  default void settled(LockTable after) {}
}
