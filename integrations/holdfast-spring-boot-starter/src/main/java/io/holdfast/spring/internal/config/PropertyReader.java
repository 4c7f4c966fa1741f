package io.holdfast.spring.internal.config;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.util.ReflectionUtils;

/** Reads the value that a properties bean has for a key. */
final class PropertyReader {
  static final String NO_VALUE = "[null]";

  private PropertyReader() {}

  /** Returns the value as text, because its class may lack {@code equals}. */
  static String read(Object bean, ConfigurationPropertyName prefix, String key) {
    return Arrays.deepToString(new @Nullable Object[] {value(bean, prefix, key)});
  }

  static @Nullable Object value(Object bean, ConfigurationPropertyName prefix, String key) {
    var name = ConfigurationPropertyName.adapt(key, '.');
    Object value = bean;
    String element = "";
    for (int i = prefix.getNumberOfElements();
        i < name.getNumberOfElements() && value != null;
        i++) {
      element += name.getElement(i, Form.UNIFORM);
      Object next = child(value, element);
      // A key of a map can span several elements.
      if (next != null || !(value instanceof Map) || i == name.getNumberOfElements() - 1) {
        value = next;
        element = "";
      }
    }
    return value;
  }

  private static @Nullable Object child(Object parent, String name) {
    if (parent instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .filter(entry -> uniform(entry.getKey()).equals(name))
          .findFirst()
          .map(Map.Entry::getValue)
          .orElse(null);
    }
    Object elements = parent instanceof Collection<?> collection ? collection.toArray() : parent;
    if (elements.getClass().isArray()) {
      int index = Integer.parseInt(name);
      return index < Array.getLength(elements) ? Array.get(elements, index) : null;
    }
    for (Method method : ReflectionUtils.getUniqueDeclaredMethods(parent.getClass())) {
      List<String> getters =
          parent instanceof Record ? List.of(name) : List.of("get" + name, "is" + name);
      if (method.getParameterCount() == 0 && getters.contains(uniform(method.getName()))) {
        ReflectionUtils.makeAccessible(method);
        return ReflectionUtils.invokeMethod(method, parent);
      }
    }
    for (var field : parent.getClass().getDeclaredFields()) {
      if (uniform(field.getName()).equals(name)) {
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, parent);
      }
    }
    return null;
  }

  private static String uniform(Object name) {
    return String.valueOf(name).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
  }
}
