package io.holdfast.config.internal.binding;

import io.holdfast.config.Codec;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.internal.naming.SettingNames;
import io.holdfast.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the value of one key.
 *
 * @param spellings the name, then the spellings that are read if it has no value
 * @param fallback the value to use if the key is missing, or null if the key is required
 */
public record KeyReader<T>(
    String name, List<String> spellings, Codec<T> codec, @Nullable T fallback)
    implements ValueReader<T> {
  /** Treats the value as secret if the key's name suggests it. */
  public KeyReader {
    codec = SecretKeys.isSecret(name) ? codec.secret() : codec;
  }

  public KeyReader(String name, Codec<T> codec, @Nullable T fallback) {
    this(name, KeySpellings.of(name), codec, fallback);
  }

  /** Includes the other forms in which an import stores a list. */
  @Override
  public List<String> sources() {
    var sources = new ArrayList<>(spellings);
    for (String spelling : spellings) {
      sources.add(SettingNames.dotted(spelling));
      SettingNames.listOfElement(spelling).ifPresent(sources::add);
      if (fallback instanceof List) {
        sources.add(spelling + ".0");
      }
    }
    return sources.stream().distinct().toList();
  }

  @Override
  public List<String> keys() {
    return List.of(name);
  }

  @Override
  public @Nullable T read(ConfigSnapshot from, ValidationErrors errors) {
    List<String> present = spellings.stream().filter(each -> from.bytes(each).isPresent()).toList();
    String key = present.isEmpty() ? name : present.get(0);
    if (!key.equals(name) && present.stream().map(from::bytes).distinct().count() > 1) {
      errors.ambiguous(present);
      return null;
    }
    Bytes item = from.bytes(key).orElse(null);
    if (item == null) {
      if (fallback instanceof List
          && spellings.stream().anyMatch(each -> from.keys().contains(each + ".0"))) {
        errors.numbered(name, codec);
        return null;
      }
      if (fallback == null) {
        errors.missing(name, codec);
      } else if (codec.isSecret()) {
        errors.hide(fallback);
      }
      return fallback;
    }
    if (codec.isSecret()) {
      errors.hide(item.utf8());
    }
    try {
      // A lookup codec such as Map::get can return null despite its signature.
      T value = Objects.requireNonNull(codec.decode(item), "the codec returned null");
      if (codec.isSecret()) {
        errors.hide(value);
      }
      return value;
    } catch (Throwable e) { // Includes Errors: one bad setting must not block the others.
      errors.invalidValue(key, item, codec, e);
      return null;
    }
  }
}
