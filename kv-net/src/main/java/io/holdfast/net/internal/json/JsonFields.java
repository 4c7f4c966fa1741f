package io.holdfast.net.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.text.Excerpt;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a JSON object. Unknown fields are ignored, because newer peers may add some,
 * and {@code null} counts as absent. By default, an invalid field causes a {@link
 * MalformedJsonException} that names its path. Immutable.
 */
public final class JsonFields {
  private static final int MAX_QUOTED_CHARS = 40;
  private static final JSON READER =
      JSON.builder()
          .disable(JSON.Feature.USE_DEFERRED_MAPS, JSON.Feature.FAIL_ON_DUPLICATE_MAP_KEYS)
          .build();

  private final Map<?, ?> fields;
  private final String path;
  private final Function<String, RuntimeException> errors;

  private JsonFields(Map<?, ?> fields, String path, Function<String, RuntimeException> errors) {
    this.fields = fields;
    this.path = path;
    this.errors = errors;
  }

  /** Parses a body. An empty body is an object without fields. */
  public static JsonFields parse(Bytes body) {
    if (body.isEmpty()) {
      return of(Map.of(), MalformedJsonException::new);
    }
    try (JsonParser parser = JsonBody.FACTORY.createParser(body.toArray())) {
      if (parser.nextToken() == null) {
        throw new MalformedJsonException("the body is blank; omit it or send a JSON object");
      }
      if (!(READER.anyFrom(parser) instanceof Map<?, ?> object)) {
        throw new MalformedJsonException("the body must be a JSON object");
      }
      if (parser.nextToken() != null) {
        throw new MalformedJsonException("unexpected content after the JSON object");
      }
      return of(object, MalformedJsonException::new);
    } catch (JsonProcessingException e) {
      throw new MalformedJsonException("the body is not JSON: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new MalformedJsonException("the body is not JSON: " + e.getMessage(), e);
    }
  }

  /**
   * Wraps a parsed object, which must not change afterwards. {@code errors} creates the exception
   * for an invalid field from its description.
   */
  public static JsonFields of(Map<?, ?> fields, Function<String, RuntimeException> errors) {
    return new JsonFields(fields, "", errors);
  }

  /** Returns whether a field is present and not null. */
  public boolean has(String name) {
    return raw(name) != null;
  }

  /** Returns whether the object has no fields. */
  public boolean isEmpty() {
    return fields.isEmpty();
  }

  /** Returns a field's value without checking its type, or null if it is absent. */
  public @Nullable Object raw(String name) {
    return fields.get(name);
  }

  /** Returns a copy of the non-null fields, in document order. */
  public Map<String, Object> toMap() {
    return fieldsOfType(Object.class);
  }

  /** Returns the fields whose values are strings, in document order. */
  public Map<String, String> textsByName() {
    return fieldsOfType(String.class);
  }

  /** Returns a required string. */
  public String text(String name) {
    return cast(name, raw(name), String.class, "a string");
  }

  /** Returns an optional string. */
  public Optional<String> optionalText(String name) {
    return has(name) ? Optional.of(text(name)) : Optional.empty();
  }

  /** Returns a string, or an empty string if it is absent. */
  public String textOrEmpty(String name) {
    return has(name) ? text(name) : "";
  }

  /** Returns a required integer. */
  public long number(String name) {
    Object value = raw(name);
    return value instanceof Integer small
        ? small.longValue()
        : cast(name, value, Long.class, "a 64-bit integer");
  }

  /** Returns an integer, or {@code otherwise} if it is absent. */
  public long number(String name, long otherwise) {
    return has(name) ? number(name) : otherwise;
  }

  /** Returns a boolean, or false if it is absent. */
  public boolean flag(String name) {
    return has(name) && cast(name, raw(name), Boolean.class, "true or false");
  }

  /** Decodes a base64 string. An absent field is empty. */
  public Bytes bytes(String name) {
    String text = textOrEmpty(name);
    try {
      return Bytes.wrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw errors.apply("field '" + path + name + "' must be base64: " + e.getMessage());
    }
  }

  /** Returns a required nested object. */
  public JsonFields object(String name) {
    return nested(name, raw(name));
  }

  /** Returns an optional nested object. */
  public Optional<JsonFields> optionalObject(String name) {
    return has(name) ? Optional.of(object(name)) : Optional.empty();
  }

  /** Returns a nested object without its null fields. An absent object is empty. */
  public JsonFields objectOrEmpty(String name) {
    return nested(name, has(name) ? object(name).toMap() : Map.of());
  }

  /** Returns an array of objects. An absent array is empty. */
  public List<JsonFields> objects(String name) {
    return array(name, this::nested);
  }

  /** Returns an array of strings. An absent array is empty. */
  public List<String> texts(String name) {
    return array(name, (item, value) -> cast(item, value, String.class, "a string"));
  }

  /** Returns an array of numbers, truncated to integers. An absent array is empty. */
  public List<Long> numbers(String name) {
    return array(name, (item, value) -> cast(item, value, Number.class, "a number").longValue());
  }

  /** Creates an exception stating that a field must be {@code expected}, such as "positive". */
  public MalformedJsonException wrong(String name, String expected) {
    return new MalformedJsonException(describe(name, raw(name), expected));
  }

  private JsonFields nested(String name, @Nullable Object value) {
    return new JsonFields(cast(name, value, Map.class, "an object"), path + name + ".", errors);
  }

  private <T> List<T> array(String name, BiFunction<String, Object, T> read) {
    var items = new ArrayList<T>();
    if (has(name)) {
      for (Object item : cast(name, raw(name), List.class, "an array")) {
        items.add(read.apply(name + "[" + items.size() + "]", item));
      }
    }
    return items;
  }

  private <T> Map<String, T> fieldsOfType(Class<T> type) {
    var selected = new LinkedHashMap<String, T>();
    fields.forEach((name, value) -> {
      if (type.isInstance(value)) {
        selected.put(String.valueOf(name), type.cast(value));
      }
    });
    return selected;
  }

  private <T> T cast(String name, @Nullable Object value, Class<T> type, String expected) {
    if (value == null || !type.isInstance(value)) {
      throw errors.apply(describe(name, value, expected));
    }
    return type.cast(value);
  }

  private String describe(String name, @Nullable Object value, String expected) {
    return "field '"
        + path
        + name
        + "' must be "
        + expected
        + (value == null ? ", but it is missing" : ", got " + quote(value));
  }

  private static String quote(Object value) {
    if (value instanceof List || value instanceof Map) {
      return value instanceof List ? "an array" : "an object";
    }
    String text = value.toString();
    return "'" + Excerpt.of(text, MAX_QUOTED_CHARS) + "'";
  }
}
