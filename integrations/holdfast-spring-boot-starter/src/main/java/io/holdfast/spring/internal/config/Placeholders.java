package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.binding.SecretKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;

/** Follows the placeholders in the values of all property sources, not only in a bucket's. */
final class Placeholders {
  private Placeholders() {}

  /** Returns the properties with a placeholder that resolves differently with the new values. */
  static Set<String> dependents(
      ConfigurableEnvironment environment, BucketImport imported, Settings values) {
    PropertySources after = imported.trial.with(environment, values).stable();
    var found = new ArrayList<Resolved>();
    BiConsumer<String, Object> resolve =
        (name, value) -> {
          String text = value.toString();
          if (text.contains("${")) {
            found.add(new Resolved(name, text, resolved(text, after)));
          }
        };
    for (PropertySource<?> source : after) {
      if (source instanceof BucketValues bucket) {
        bucket.getSource().withPlaceholders().forEach(resolve);
      } else {
        forEach(List.of(source), name -> true, resolve::accept);
      }
    }
    if (found.isEmpty()) {
      return new TreeSet<>();
    }
    PropertySources before =
        imported.trial.with(environment, imported.values(environment)).stable();
    return found.stream()
        .filter(each -> !Objects.equals(resolved(each.text(), before), each.value()))
        .map(Resolved::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private record Resolved(String name, String text, @Nullable String value) {}

  /**
   * Returns the texts that a message must not quote: each secret, resolved and as list elements.
   */
  static List<String> secrets(PropertySources sources) {
    var secrets = new ArrayList<String>();
    forEach(
        sources,
        SecretKeys::isSecret,
        (name, value) -> {
          String resolved = Objects.requireNonNullElse(resolved(value, sources), value);
          secrets.addAll(List.of(value, resolved));
          Arrays.stream(resolved.split(",", -1)).map(String::strip).forEach(secrets::add);
        });
    return secrets;
  }

  private static void forEach(
      Iterable<PropertySource<?>> sources,
      Predicate<String> names,
      BiConsumer<String, String> action) {
    for (PropertySource<?> source : sources) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        for (String name : listed.getPropertyNames()) {
          Object value = names.test(name) ? listed.getProperty(name) : null;
          if (value != null) {
            action.accept(name, value.toString());
          }
        }
      }
    }
  }

  private static @Nullable String resolved(String value, PropertySources sources) {
    try {
      return String.valueOf(
          new PropertySourcesPlaceholdersResolver(sources).resolvePlaceholders(value));
    } catch (IllegalArgumentException circular) {
      return null;
    }
  }
}
