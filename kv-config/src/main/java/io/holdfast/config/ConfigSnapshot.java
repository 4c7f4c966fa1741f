package io.holdfast.config;

import io.holdfast.kv.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The values of a bucket at one revision. It never contains a partial transaction. Immutable. Its
 * {@code toString} shows no values. Methods that take a snapshot accept only those that Holdfast
 * has created.
 */
public interface ConfigSnapshot {
  /** {@return the bucket's revision, or 0 if nothing has been loaded} */
  long revision();

  /** {@return the revision of the {@link StagedChange} applied to this snapshot, or 0 if none} */
  long staged();

  /** {@return the keys that have a value, in sorted order} */
  Set<String> keys();

  /**
   * Returns the keys in the order of the file that they were imported from; see {@link
   * ConfigEdit#order}. Keys without a position follow, sorted.
   *
   * @return the keys that have a value
   */
  List<String> orderedKeys();

  /**
   * Returns a value as text; see {@link #bytes} for the elements of lists.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  Optional<String> get(String key);

  /**
   * Returns a value as bytes. Unless it is stored under that name, {@code hosts[0]} is the key
   * {@code hosts.0}, or else the first element of the comma-separated {@code hosts}.
   *
   * @param key the key to look up
   * @return the value, or empty if the key has none
   */
  Optional<Bytes> bytes(String key);
}
