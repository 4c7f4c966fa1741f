package io.holdfast.kv;

import java.io.Serializable;

/**
 * Identifies a lease by its key and creation revision. Renewals do not change the reference. Once
 * the key expires or is deleted, the reference is permanently invalid, even if the key is
 * recreated. Immutable.
 *
 * @param key the lease key, in the same bucket as the keys it owns
 * @param revision the revision that created the lease, at least 1
 */
public record LeaseRef(String key, long revision) implements Serializable {
  /**
   * Validates the reference.
   *
   * @throws InvalidArgumentException if the key is empty or the revision is below 1
   */
  public LeaseRef {
    if (key.isEmpty() || revision < 1) {
      throw new InvalidArgumentException(
          "lease '" + key + "@" + revision + "' needs a key and a revision of at least 1");
    }
  }

  /**
   * Parses a lease reference.
   *
   * @param text a string of the form {@code key@revision}
   * @return the reference
   * @throws InvalidArgumentException if the text is malformed
   */
  public static LeaseRef parse(String text) {
    int at = text.lastIndexOf('@');
    try {
      return new LeaseRef(text.substring(0, at), Long.parseLong(text.substring(at + 1)));
    } catch (NumberFormatException | StringIndexOutOfBoundsException e) {
      throw new InvalidArgumentException(
          "lease '" + text + "' is not of the form <key>@<revision>");
    }
  }

  @Override
  public String toString() {
    return key + "@" + revision;
  }
}
