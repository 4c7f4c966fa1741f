package io.holdfast.raft.internal.storage;

/** Whether missing files are expected or indicate data loss. */
public enum Presence {
  /** The directory is not yet initialized, so missing files are created. */
  MAY_BE_NEW,
  /** The directory is initialized, so missing files are an error (guarantee G13). */
  REQUIRED
}
