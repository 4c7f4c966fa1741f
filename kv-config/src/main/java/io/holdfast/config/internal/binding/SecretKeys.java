package io.holdfast.config.internal.binding;

import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes secrets by key name, as a safety net for values that were not marked secret. */
public final class SecretKeys {
  private static final Pattern SECRET =
      Pattern.compile(
          "(password|passwd|passphrase|secret|token|credential|(api|private)[_-]?key"
              + "|(^|[_-])(pass|pwd)$)");

  /** Matches names such as {@code api.key}, which span the last dot. */
  private static final Pattern SECRET_KEY = Pattern.compile("(^|[._-])(api|private|secret)\\.key$");

  private SecretKeys() {}

  /** Tests the key's last segment, so {@code tokens.lifetime} is not a secret. */
  public static boolean isSecret(String key) {
    String words = key.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT);
    return SECRET.matcher(words.substring(words.lastIndexOf('.') + 1)).find()
        || SECRET_KEY.matcher(words).find();
  }
}
