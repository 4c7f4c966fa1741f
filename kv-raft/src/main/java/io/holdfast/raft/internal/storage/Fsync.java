package io.holdfast.raft.internal.storage;

/** The durability of an acknowledged write (guarantee G8). */
public enum Fsync {
  /** Writes are synced to disk and survive a power failure. */
  SYNC,
  /** Writes survive a process crash, but a power failure may lose the last 100 ms. */
  RELAXED
}
