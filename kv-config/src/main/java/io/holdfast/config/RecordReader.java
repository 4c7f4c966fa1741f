package io.holdfast.config;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a record from one key per component. Created by {@link RecordBinding}. */
final class RecordReader<T extends Record> implements Reader<T> {
  private final String name;
  private final Constructor<T> constructor;
  private final List<Reader<?>> components;

  RecordReader(String name, Constructor<T> constructor, List<Reader<?>> components) {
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
  public @Nullable T read(ConfigSnapshot from, Complaints complaints) {
    int before = complaints.count();
    var values = new ArrayList<@Nullable Object>();
    for (Reader<?> component : components) {
      values.add(component.read(from, complaints));
    }
    if (complaints.count() > before) {
      return null;
    }
    try {
      return constructor.newInstance(values.toArray());
    } catch (InvocationTargetException e) {
      complaints.refusedBy(
          constructor.getDeclaringClass(), name, e.getCause() == null ? e : e.getCause());
      return null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot call record constructor " + constructor, e);
    }
  }
}
