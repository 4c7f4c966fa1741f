package io.holdfast.net.access;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * A configured password or token, in plain text or as a bcrypt hash ({@code $2a$}, {@code $2b$} or
 * {@code $2y$}). Immutable and compared by value. {@code toString} omits the secret.
 */
public final class Secret {
  /** Bcrypt ignores input beyond this length. */
  private static final int BCRYPT_BYTES = 72;

  private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");
  private static final int SALT_AND_HASH = 53;
  private static final int HASH_LENGTH = 31;
  private static final int MAX_COST = 16;
  private static final int DEFAULT_COST = 11;

  private final String configured;
  private final int cost;

  private Secret(String configured, int cost) {
    this.configured = configured;
    this.cost = cost;
  }

  /**
   * Parses a configured secret.
   *
   * @param configured plain text, or a bcrypt hash if it starts with {@code $2}
   * @return the secret
   * @throws InvalidArgumentException if it is empty, a malformed hash, or a hash with a cost
   *     outside 4 to 16
   */
  public static Secret of(String configured) {
    if (configured.isEmpty()) {
      throw new InvalidArgumentException(
          "a password or token is empty: set a value or remove the setting");
    }
    if (!configured.startsWith("$2")) {
      return new Secret(configured, 0);
    }
    Matcher hash = BCRYPT.matcher(configured);
    if (!hash.matches()) {
      throw new InvalidArgumentException(
          "a password starts with '$2' but is not a complete bcrypt hash ($2a$, $2b$ or "
              + "$2y$, the cost, $ and 53 characters): copy the whole hash, in quotes");
    }
    int cost = Integer.parseInt(hash.group(1));
    if (cost < 4 || cost > MAX_COST) {
      throw new InvalidArgumentException(
          "a bcrypt hash has cost "
              + cost
              + "; expected 4 to "
              + MAX_COST
              + " so that logins finish within seconds: create a new hash with cost 11");
    }
    return new Secret(configured, cost);
  }

  /**
   * Hashes a password for use in a configuration. Takes about 100 ms.
   *
   * @param password the plain-text password
   * @return its bcrypt hash
   * @throws InvalidArgumentException if the password is empty or exceeds bcrypt's limit of 72 bytes
   */
  public static String hashOf(String password) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length == 0 || bytes.length > BCRYPT_BYTES) {
      throw new InvalidArgumentException(
          "the password has "
              + bytes.length
              + " bytes, expected 1 to "
              + BCRYPT_BYTES
              + ": choose another one");
    }
    return BCrypt.hashpw(bytes, BCrypt.gensalt(DEFAULT_COST));
  }

  /**
   * Creates a hash with no known password, which takes as long to verify as a real one.
   *
   * @param cost the bcrypt cost
   * @return the hash
   */
  public static Secret decoy(int cost) {
    String digits = cost < 10 ? "0" + cost : Integer.toString(cost);
    return new Secret("$2a$" + digits + "$" + ".".repeat(SALT_AND_HASH), cost);
  }

  /** {@return whether this is a hash, which is too slow to verify on an event loop} */
  public boolean isSlow() {
    return cost > 0;
  }

  /** {@return the bcrypt cost, or 0 for plain text} */
  public int cost() {
    return cost;
  }

  /**
   * Compares a password or token with this secret in constant time.
   *
   * @param presented the plain text
   * @return whether it matches
   */
  public boolean matches(String presented) {
    byte[] given = presented.getBytes(StandardCharsets.UTF_8);
    byte[] known = configured.getBytes(StandardCharsets.UTF_8);
    if (cost == 0) {
      return MessageDigest.isEqual(given, known);
    }
    byte[] truncated = given.length > BCRYPT_BYTES ? Arrays.copyOf(given, BCRYPT_BYTES) : given;
    byte[] computed = BCrypt.hashpw(truncated, configured).getBytes(StandardCharsets.UTF_8);
    // The salt is left out, because some tools set the unused bits of its last character.
    return MessageDigest.isEqual(hashPart(computed), hashPart(known));
  }

  private static byte[] hashPart(byte[] encoded) {
    return Arrays.copyOfRange(encoded, encoded.length - HASH_LENGTH, encoded.length);
  }

  /** {@return the configured text, as input for a digest} Never log it. */
  public byte[] bytes() {
    return configured.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Secret secret && MessageDigest.isEqual(secret.bytes(), bytes());
  }

  @Override
  public int hashCode() {
    return configured.hashCode();
  }

  @Override
  public String toString() {
    return cost == 0 ? "Secret[plain text]" : "Secret[bcrypt, cost " + cost + "]";
  }
}
