package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.naming.SettingNames;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/**
 * The text of an annotation after its placeholders are replaced.
 *
 * @param value the result, in which a placeholder without a value stays as it is
 * @param names the properties that were looked up, also through other placeholders
 */
record ResolvedText(String value, Set<String> names) {
  static boolean hasPlaceholder(String text) {
    return text.contains("${");
  }

  static ResolvedText of(String text, PropertySources sources) {
    var names = new TreeSet<String>();
    var observed = new MutablePropertySources(sources);
    observed.addFirst(
        new PropertySource<>("placeholders") {
          @Override
          public @Nullable Object getProperty(String name) {
            names.add(name);
            return null;
          }
        });
    try {
      Object value = new PropertySourcesPlaceholdersResolver(observed).resolvePlaceholders(text);
      return new ResolvedText(String.valueOf(value), names);
    } catch (IllegalArgumentException circular) {
      return new ResolvedText(text, names);
    }
  }

  /** Returns those of a bucket's keys that were looked up, in any spelling. */
  List<String> among(Collection<String> keys) {
    Set<String> settings = names.stream().map(SettingNames::settingOf).collect(Collectors.toSet());
    return keys.stream().filter(key -> settings.contains(SettingNames.settingOf(key))).toList();
  }
}
