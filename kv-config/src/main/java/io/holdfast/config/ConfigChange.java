package io.holdfast.config;

import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A change to one key. Immutable. {@link #toString} shows the key but no values. */
public final class ConfigChange {
  private final String key;
  private final @Nullable Bytes before;
  private final @Nullable Bytes after;

  ConfigChange(String key, @Nullable Bytes before, @Nullable Bytes after) {
    this.key = key;
    this.before = before;
    this.after = after;
  }

  /** {@return the key that changed} */
  public String key() {
    return key;
  }

  /**
   * Tests whether the key's name or one of its values suggests a secret, such as a password or a
   * URL with credentials.
   *
   * @return true if its values should not be displayed
   */
  public boolean isSecret() {
    return SecretKeys.isSecret(key)
        || SecretKeys.containsSecret(before().orElse(""))
        || SecretKeys.containsSecret(after().orElse(""));
  }

  /** {@return the old value, or empty if the key was added} */
  public Optional<String> before() {
    return Optional.ofNullable(before).map(Bytes::utf8);
  }

  /** {@return the new value, or empty if the key was removed} */
  public Optional<String> after() {
    return Optional.ofNullable(after).map(Bytes::utf8);
  }

  Optional<Bytes> bytesAfter() {
    return Optional.ofNullable(after);
  }

  @Override
  public String toString() {
    return (before == null ? "added" : after == null ? "removed" : "changed") + " '" + key + "'";
  }
}
