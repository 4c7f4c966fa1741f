package io.holdfast.config.internal.binding;

import io.holdfast.config.ConfigSnapshot;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a record from one key per component. Created by {@link RecordBinding}. */
final class RecordReader<T extends Record> implements ValueReader<T> {
  private final String name;
  private final Constructor<T> constructor;
  private final List<ValueReader<?>> components;

  RecordReader(String name, Constructor<T> constructor, List<ValueReader<?>> components) {
    this.name = name;
    this.constructor = constructor;
    this.components = List.copyOf(components);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<String> keys() {
    return components.stream().flatMap(component -> component.keys().stream()).toList();
  }

  /** Decodes every component, so that all errors are reported together. */
  @Override
  public @Nullable T read(ConfigSnapshot from, ValidationErrors errors) {
    int before = errors.count();
    var values = new ArrayList<@Nullable Object>();
    for (ValueReader<?> component : components) {
      values.add(component.read(from, errors));
    }
    if (errors.count() > before) {
      return null;
    }
    try {
      return constructor.newInstance(values.toArray());
    } catch (InvocationTargetException e) {
      errors.invalidRecord(
          constructor.getDeclaringClass(), name, e.getCause() == null ? e : e.getCause());
      return null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call record constructor " + constructor, e);
    }
  }

  @Override
  public List<String> sources() {
    return components.stream().flatMap(component -> component.sources().stream()).toList();
  }
}
