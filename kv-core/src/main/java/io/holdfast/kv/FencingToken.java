package io.holdfast.kv;

import java.io.Serializable;
import java.util.Locale;

/**
 * A token that increases with every grant of a lock or leadership. Tokens are ordered by
 * incarnation, then revision. Pass the token to the protected resource, which must reject tokens
 * lower than the highest it has seen. Immutable.
 *
 * @param incarnation the bucket incarnation, which increases on each creation, restore or forced
 *     recovery
 * @param revision the revision of the grant, which increases within an incarnation
 */
public record FencingToken(long incarnation, long revision)
    implements Comparable<FencingToken>, Serializable {
  /**
   * Validates the token.
   *
   * @throws InvalidArgumentException if either part is negative
   */
  public FencingToken {
    if (incarnation < 0 || revision < 0) {
      throw new InvalidArgumentException(
          "fencing token parts must not be negative: " + incarnation + ", " + revision);
    }
  }

  /**
   * Parses the format of {@link #toString}.
   *
   * @param text two decimal numbers separated by a dot
   * @return the token
   * @throws InvalidArgumentException if the text is malformed
   */
  public static FencingToken parse(String text) {
    int dot = text.indexOf('.');
    try {
      return new FencingToken(
          Long.parseLong(text.substring(0, dot)), Long.parseLong(text.substring(dot + 1)));
    } catch (NumberFormatException | StringIndexOutOfBoundsException e) {
      throw new InvalidArgumentException(
          "fencing token '" + text + "' is not of the form <incarnation>.<revision>, both decimal");
    }
  }

  /**
   * Compares the grant order of two tokens.
   *
   * @param other the token to compare with
   * @return whether this token is greater
   */
  public boolean isAfter(FencingToken other) {
    return compareTo(other) > 0;
  }

  @Override
  public int compareTo(FencingToken other) {
    int byIncarnation = Long.compare(incarnation, other.incarnation);
    return byIncarnation != 0 ? byIncarnation : Long.compare(revision, other.revision);
  }

  /** Returns zero-padded text whose lexicographic order matches the token order. */
  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%019d.%019d", incarnation, revision);
  }
}
