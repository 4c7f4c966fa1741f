package io.holdfast.config.internal.binding;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Recognizes secrets by key name or content, as a safety net for values that were not marked
 * secret.
 */
public final class SecretKeys {
  private static final Pattern SECRET =
      Pattern.compile(
          "(password|passwd|passphrase|secret|token|credential|(api|private)[_-]?key"
              + "|(^|[_-])(pass|pwd)$)");

  /** Matches names such as {@code api.key}, which span the last dot. */
  private static final Pattern SECRET_KEY = Pattern.compile("(^|[._-])(api|private|secret)\\.key$");

  /** Matches groups such as {@code secrets.stripe}, and endings such as {@code signing-key}. */
  private static final Pattern GROUP_OR_ENDING =
      Pattern.compile(
          "(password|secret|credential|api[_-]?key)s\\."
              + "|(authorization|(access|account|encryption|master|signing)[._-]?key)]?$");

  private static final Pattern FIELD =
      Pattern.compile("(?<![\\w.-])([\\w.-]++)[\\\\\"'\\] \\t]*+[:=>]");
  private static final Pattern CREDENTIALS = Pattern.compile("://[^/@\\s]++@|PRIVATE KEY-----");

  private SecretKeys() {}

  /**
   * Returns whether a key names a secret. Most words count only in the last segment, so {@code
   * tokens.lifetime} does not.
   */
  public static boolean isSecret(String key) {
    String words = key.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    return SECRET.matcher(words.substring(words.lastIndexOf('.') + 1)).find()
        || SECRET_KEY.matcher(words).find()
        || GROUP_OR_ENDING.matcher(words).find();
  }

  /** Tests a value for a private key, a URL with credentials or a field with a secret's name. */
  public static boolean containsSecret(String text) {
    return CREDENTIALS.matcher(text).find()
        || FIELD
            .matcher(text)
            .results()
            .map(field -> field.group(1))
            .distinct()
            .anyMatch(SecretKeys::isSecret);
  }
}
