package io.holdfast.config.internal.binding;

import io.holdfast.config.Codec;
import io.holdfast.config.Default;
import io.holdfast.config.Secret;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps record components to keys: {@code url} under {@code db} is {@code db.url}, and a nested
 * record's keys are under {@code db.NAME}. The type is inspected up front, so unsupported records
 * fail at binding time. Each instance serves one call of {@link #of}.
 */
public final class RecordBinding {
  /** The enclosing record types, to detect recursion. */
  private final Set<Class<?>> enclosing = new HashSet<>();

  /** Whether an enclosing component is secret, which makes all nested components secret. */
  private boolean secret;

  private RecordBinding() {}

  /**
   * Creates a reader for a record type.
   *
   * @param name the key prefix, or empty
   * @param defaults supplies components whose keys are missing; null to use their annotations
   */
  public static <T extends Record> RecordReader<T> of(
      String name, Class<T> type, @Nullable T defaults) {
    return new RecordBinding().record(name, type, defaults);
  }

  private <T extends Record> RecordReader<T> record(
      String name, Class<T> type, @Nullable Record defaults) {
    if (!enclosing.add(type)) {
      throw new InvalidArgumentException(
          "record "
              + type.getName()
              + " contains itself at '"
              + name
              + "': recursive records cannot be bound");
    }
    var readers = new ArrayList<ValueReader<?>>();
    for (var component : type.getRecordComponents()) {
      String key = key(name, component);
      Object given = defaults == null ? null : valueIn(defaults, component, key);
      boolean outside = secret;
      secret |= component.isAnnotationPresent(Secret.class);
      try {
        readers.add(component(key, component, given));
      } catch (InvalidArgumentException e) {
        throw new InvalidArgumentException(
            "component '" + component.getName() + "' of " + type.getName() + ": " + e.getMessage(),
            e);
      }
      secret = outside;
    }
    enclosing.remove(type);
    return new RecordReader<>(name, constructor(type), readers);
  }

  private ValueReader<?> component(String key, RecordComponent component, @Nullable Object given) {
    Default written = component.getAnnotation(Default.class);
    if (!component.getType().isRecord()) {
      boolean mayBeMissing = component.getType() == Optional.class && written == null;
      Object fallback = given == null && mayBeMissing ? Optional.empty() : given;
      return value(key, codec(component.getGenericType()), written, fallback);
    }
    if (written != null) {
      throw new InvalidArgumentException(
          "@Default is not supported on a nested record: annotate its components instead");
    }
    return record(key, component.getType().asSubclass(Record.class), (Record) given);
  }

  private <V> ValueReader<V> value(
      String key, Codec<V> plain, @Nullable Default written, @Nullable Object given) {
    Codec<V> codec = secret ? plain.secret() : plain;
    if (given == null && written != null) {
      return new KeyReader<>(key, codec, codec.decode(Bytes.utf8(written.value())));
    }
    @SuppressWarnings("unchecked") // The codec was chosen for the component's type.
    V fallback = (V) given;
    return new KeyReader<>(key, codec, fallback);
  }

  private static Codec<?> codec(Type type) {
    if (type instanceof Class<?> plain) {
      return Codec.of(plain);
    }
    if (type instanceof ParameterizedType generic
        && generic.getActualTypeArguments()[0] instanceof Class<?> element) {
      if (generic.getRawType() == List.class) {
        return Codec.listOf(Codec.of(element));
      }
      if (generic.getRawType() == Optional.class) {
        return Codec.of(element).then(Optional::of);
      }
    }
    throw new InvalidArgumentException(
        "no codec for "
            + type.getTypeName()
            + ": a component must be a string, number, boolean, Duration, enum, a List or"
            + " Optional of these, or a record");
  }

  /** Returns a component's value; {@code key} is used in error messages. */
  public static Object valueIn(Record record, RecordComponent component, String key) {
    try {
      Object value = makeAccessible(component.getAccessor(), record.getClass()).invoke(record);
      if (value != null) {
        return value;
      }
    } catch (ReflectiveOperationException e) {
      throw new InvalidArgumentException(
          "'" + key + "' cannot be read from a " + record.getClass().getName(), e);
    }
    throw new InvalidArgumentException(
        "'" + key + "' is null in a " + record.getClass().getName() + ": give it a value");
  }

  /** Returns a component's key, or its key prefix if it is a record. */
  public static String key(String prefix, RecordComponent component) {
    return Names.checkKey((prefix.isEmpty() ? "" : prefix + ".") + component.getName());
  }

  private static <T extends Record> Constructor<T> constructor(Class<T> type) {
    Class<?>[] components =
        Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      return makeAccessible(type.getDeclaredConstructor(components), type);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("cannot find the canonical constructor of " + type, e);
    }
  }

  private static <A extends AccessibleObject> A makeAccessible(A member, Class<?> type) {
    if (!member.trySetAccessible()) {
      throw new InvalidArgumentException(
          "record "
              + type.getName()
              + " is not accessible: open its package to io.holdfast.config");
    }
    return member;
  }
}
