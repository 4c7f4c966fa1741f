package io.holdfast.locks.internal.namespace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.internal.protocol.LockKeys;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Maps the keys of another lock library to mutex names. The mapping must never change, because the
 * instances of an application would then use different locks during an upgrade.
 *
 * @param name the prefix of the names, or an empty string for none
 */
public record Namespace(String name) {
  /** Without a slash, so that the names of two namespaces cannot be equal. */
  private static final Pattern VALID = Pattern.compile("[\\w .:-]{0,64}");

  public static final Namespace NONE = new Namespace("");

  public Namespace {
    if (!VALID.matcher(name).matches()) {
      throw new InvalidArgumentException(
          "namespace '"
              + name
              + "' must have at most 64 letters, digits, spaces and the characters _ . : -");
    }
  }

  /** Returns the mutex name of {@code key}. A key that cannot be a name is hashed. */
  public String lockName(String key) {
    String prefix = name.isEmpty() ? "" : name + '/';
    return LockKeys.isValidName(prefix + key) ? prefix + key : prefix + "sha256-" + hash(key);
  }

  private static String hash(String key) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException required) {
      throw new IllegalStateException("every JVM has SHA-256", required);
    }
  }
}
