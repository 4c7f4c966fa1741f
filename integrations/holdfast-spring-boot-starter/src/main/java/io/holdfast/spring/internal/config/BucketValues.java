package io.holdfast.spring.internal.config;

import io.holdfast.config.internal.naming.SettingNames;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.MapPropertySource;

/**
 * A bucket's values. It also answers the names that the imported file had, such as {@code
 * hosts[0]}, which a bucket stores as {@code hosts.0} or as a part of {@code hosts}.
 */
final class BucketValues extends MapPropertySource {
  private static final Pattern INDEX = Pattern.compile("\\[\\d+]");

  private volatile Settings values;

  BucketValues(String name, Settings values) {
    super(name, Map.of());
    this.values = values;
  }

  /**
   * Returns a source with other values. If the keys are the same, that is this source, because
   * Spring Boot indexes the keys of each new one.
   */
  BucketValues holding(Settings next) {
    if (!next.keys().equals(values.keys())) {
      return new BucketValues(getName(), next);
    }
    values = next;
    return this;
  }

  @Override
  public Settings getSource() {
    return values;
  }

  @Override
  public String[] getPropertyNames() {
    return values.keys().array();
  }

  @Override
  public @Nullable Object getProperty(String name) {
    Object value = values.get(name);
    return value != null || name.indexOf('[') < 0 ? value : ofIndexed(name).orElse(null);
  }

  /** Other text in brackets is a map's key, whose spelling matters. */
  private Optional<String> ofIndexed(String name) {
    return INDEX.matcher(name).find()
        ? inAnySpelling(name).or(() -> SettingNames.element(name, this::inAnySpelling))
        : Optional.ofNullable(values.get(SettingNames.dotted(name))).map(Object::toString);
  }

  @Override
  public boolean containsProperty(String name) {
    return getProperty(name) != null;
  }

  private Optional<String> inAnySpelling(String name) {
    return Optional.ofNullable(values.get(SettingNames.dotted(name)))
        .or(() -> Optional.ofNullable(values.keys().spelling(name)).map(values::get))
        .map(Object::toString);
  }
}
