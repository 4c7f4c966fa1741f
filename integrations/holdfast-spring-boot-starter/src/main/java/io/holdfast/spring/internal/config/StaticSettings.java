package io.holdfast.spring.internal.config;

import io.holdfast.spring.internal.config.SettingsCheck.Target;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** A snapshot of the settings in static fields, which a scratch instance shares with its bean. */
final class StaticSettings {
  private final Map<Field, @Nullable Object> saved = new HashMap<>();

  /** Saves the fields of the beans that read one of the values. */
  StaticSettings(List<Target> targets, Settings values) {
    for (Target target : targets) {
      if (values.isReadBy(target) && hasScratchInstance(target.type())) {
        ReflectionUtils.doWithFields(
            target.type(), field -> saved.put(field, field.get(null)), StaticSettings::isSetting);
      }
    }
  }

  /** Reading a field of another class would initialize it before its dependencies exist. */
  private static boolean hasScratchInstance(Class<?> type) {
    return Stream.of(type.getDeclaredConstructors())
        .anyMatch(constructor -> constructor.getParameterCount() == 0);
  }

  /** A field without a setter may be a counter or a cache, which other threads change. */
  private static boolean isSetting(Field field) {
    String setter = "set" + field.getName().replace("_", "");
    return Modifier.isStatic(field.getModifiers())
        && !Modifier.isFinal(field.getModifiers())
        && Stream.of(ReflectionUtils.getDeclaredMethods(field.getDeclaringClass()))
            .filter(method -> !Modifier.isStatic(method.getModifiers()))
            .anyMatch(method -> method.getName().equalsIgnoreCase(setter))
        && field.trySetAccessible();
  }

  void restore() {
    saved.forEach((field, value) -> ReflectionUtils.setField(field, null, value));
  }
}
