package io.holdfast.kv;

/**
 * The storage type requested for a bucket. A durable Holdfast store reports the requested type but
 * persists every bucket.
 */
public enum StorageKind {
  /** On disk. */
  FILE,
  /** In memory. */
  MEMORY
}
