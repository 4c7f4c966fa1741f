package io.holdfast.config;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the value of one key.
 *
 * @param fallback the value to use if the key is missing, or null if the key is required
 */
record KeyReader<T>(String name, Codec<T> codec, @Nullable T fallback) implements Reader<T> {
  /** Treats the value as secret if the key's name suggests it. */
  KeyReader {
    codec = SecretKeys.has(name) ? codec.secret() : codec;
  }

  @Override
  public List<String> keys() {
    return List.of(name);
  }

  @Override
  public @Nullable T read(ConfigSnapshot from, Complaints complaints) {
    Item item = Snapshots.items(from).get(name);
    if (item == null) {
      if (fallback == null) {
        complaints.missing(name, codec);
      } else if (codec.isSecret()) {
        complaints.hide(fallback);
      }
      return fallback;
    }
    if (codec.isSecret()) {
      complaints.hide(item.value().utf8());
    }
    try {
      // A lookup codec such as Map::get can return null despite its signature.
      T value = Objects.requireNonNull(codec.decode(item.value()), "the codec returned null");
      if (codec.isSecret()) {
        complaints.hide(value);
      }
      return value;
    } catch (Throwable e) { // Includes Errors: one bad setting must not block the others.
      complaints.refused(name, item.value(), codec, e);
      return null;
    }
  }
}
