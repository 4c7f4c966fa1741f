package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.naming.SettingNames;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.function.SingletonSupplier;

/**
 * The keys of a bucket in order, and what is derived from them. It is kept while only values
 * change. Thread-safe.
 */
final class SettingKeys {
  private final List<String> ordered;
  private final String[] array;
  private final SingletonSupplier<List<ConfigurationPropertyName>> names;
  private final SingletonSupplier<Map<String, String>> byCanonicalName;
  private final Map<ConfigurationPropertyName, Boolean> prefixes = new ConcurrentHashMap<>();

  SettingKeys(Collection<String> keys) {
    this.ordered = List.copyOf(keys);
    this.array = ordered.toArray(String[]::new);
    this.names =
        SingletonSupplier.of(
            () -> ordered.stream().map(key -> ConfigurationPropertyName.adapt(key, '.')).toList());
    this.byCanonicalName = SingletonSupplier.of(this::canonical);
  }

  List<String> ordered() {
    return ordered;
  }

  /** Always returns the same array: Spring Boot compares it with the last one at every lookup. */
  String[] array() {
    return array;
  }

  boolean anyUnder(ConfigurationPropertyName prefix) {
    return prefixes.computeIfAbsent(
        prefix, _ -> names.obtain().stream().anyMatch(prefix::isAncestorOf));
  }

  /** Returns the first key that is a spelling of {@code name}, or null. */
  @Nullable String spelling(String name) {
    return byCanonicalName.obtain().get(SettingNames.canonical(name));
  }

  /** Returns the keys that both orders have, but at different places among each other. */
  List<String> movedIn(SettingKeys after) {
    if (this == after) {
      return List.of();
    }
    List<String> was = ordered.stream().filter(new HashSet<>(after.ordered)::contains).toList();
    List<String> now = after.ordered.stream().filter(new HashSet<>(ordered)::contains).toList();
    return IntStream.range(0, now.size())
        .filter(i -> !now.get(i).equals(was.get(i)))
        .mapToObj(now::get)
        .toList();
  }

  private Map<String, String> canonical() {
    var keys = new HashMap<String, String>();
    ordered.forEach(key -> keys.putIfAbsent(SettingNames.canonical(key), key));
    return keys;
  }
}
