package io.holdfast.net.internal.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes a JSON object with its fields in call order. The {@code optional…} methods omit default
 * values. Not thread-safe.
 */
public final class JsonBody {
  static final JsonFactory FACTORY = new JsonFactory();

  private final JsonGenerator out;

  private JsonBody(JsonGenerator out) {
    this.out = out;
  }

  /** Returns the object written by {@code content}, encoded as UTF-8. */
  public static Bytes of(Consumer<JsonBody> content) {
    var sink = new ByteArrayOutputStream(256);
    try (JsonGenerator generator = FACTORY.createGenerator(sink)) {
      generator.writeStartObject();
      content.accept(new JsonBody(generator));
      generator.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing JSON to memory failed", e);
    }
    return Bytes.wrap(sink.toByteArray());
  }

  /** Encodes a map of strings, numbers, booleans, lists and maps. */
  public static Bytes ofMap(Map<String, ?> fields) {
    try {
      return Bytes.wrap(JSON.std.asBytes(fields));
    } catch (IOException e) {
      throw new UncheckedIOException("writing JSON to memory failed", e);
    }
  }

  /** Writes a string field. */
  public JsonBody text(String name, String value) {
    return write(() -> out.writeStringField(name, value));
  }

  /** Writes a string field unless it is empty. */
  public JsonBody optionalText(String name, String value) {
    return value.isEmpty() ? this : text(name, value);
  }

  /** Writes an integer field. */
  public JsonBody number(String name, long value) {
    return write(() -> out.writeNumberField(name, value));
  }

  /** Writes an integer field unless it equals {@code unless}. */
  public JsonBody optionalNumber(String name, long value, long unless) {
    return value == unless ? this : number(name, value);
  }

  /** Writes a boolean field. */
  public JsonBody flag(String name, boolean value) {
    return write(() -> out.writeBooleanField(name, value));
  }

  /** Writes a boolean field if it is true. */
  public JsonBody optionalFlag(String name, boolean value) {
    return value ? flag(name, true) : this;
  }

  /** Writes a base64 field unless it is empty. */
  public JsonBody optionalBytes(String name, Bytes value) {
    return value.isEmpty() ? this : text(name, Base64.getEncoder().encodeToString(value.toArray()));
  }

  /** Writes an array of strings. */
  public JsonBody texts(String name, List<String> values) {
    return write(() -> {
      out.writeArrayFieldStart(name);
      for (String value : values) {
        out.writeString(value);
      }
      out.writeEndArray();
    });
  }

  /** Writes a nested object. */
  public JsonBody object(String name, Consumer<JsonBody> content) {
    return write(() -> {
      out.writeObjectFieldStart(name);
      content.accept(this);
      out.writeEndObject();
    });
  }

  /** Writes an array with one object per item. */
  public <T> JsonBody objects(String name, Iterable<T> items, BiConsumer<JsonBody, T> content) {
    return write(() -> {
      out.writeArrayFieldStart(name);
      for (T item : items) {
        out.writeStartObject();
        content.accept(this, item);
        out.writeEndObject();
      }
      out.writeEndArray();
    });
  }

  private JsonBody write(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      throw new UncheckedIOException("writing JSON to memory failed", e);
    }
    return this;
  }

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }
}
