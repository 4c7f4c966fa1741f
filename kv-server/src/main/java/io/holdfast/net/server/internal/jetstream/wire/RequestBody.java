package io.holdfast.net.server.internal.jetstream.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonFields;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses JetStream request bodies and their special field types. All errors, including those of the
 * returned {@link JsonFields}, are {@link ApiError} 10025.
 */
public final class RequestBody {
  /** Responses echo parts of a request at a greater depth, and the JSON writer also has a limit. */
  private static final int MAX_DEPTH = 64;

  private static final JSON READER =
      JSON.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
                  .build())
          .build();

  private RequestBody() {}

  /** Parses a body. An empty body and {@code null}, which the Rust client sends, have no fields. */
  public static JsonFields parse(Bytes payload) {
    return JsonFields.of(payload.isEmpty() ? Map.of() : readObject(payload), ApiError::invalidJson);
  }

  private static Map<String, Object> readObject(Bytes payload) {
    try (JsonParser parser = READER.createParser(payload.toArray())) {
      Map<String, Object> fields = READER.mapFrom(parser);
      if (parser.nextToken() != null) {
        throw ApiError.invalidJson("unexpected content after the JSON object");
      }
      return fields == null ? Map.of() : fields;
    } catch (JsonProcessingException e) {
      // Jackson reports no location when a nesting or length limit is exceeded.
      JsonLocation at = e.getLocation();
      throw ApiError.invalidJson(
          at == null
              ? "the body exceeds %s levels of nesting, %s digits in a number or %s characters in a name"
                  .formatted(
                      MAX_DEPTH,
                      StreamReadConstraints.DEFAULT_MAX_NUM_LEN,
                      StreamReadConstraints.DEFAULT_MAX_NAME_LEN)
              : "not a JSON object at line " + at.getLineNr() + ", column " + at.getColumnNr());
    } catch (IOException e) {
      throw ApiError.invalidJson("not a JSON object");
    }
  }

  /** Reads an unsigned 64-bit sequence, clamped to {@link Long#MAX_VALUE}, or 0 if it is absent. */
  public static long sequence(JsonFields body, String name) {
    if (body.raw(name) instanceof BigInteger big && big.signum() > 0 && big.bitLength() <= 64) {
      return Long.MAX_VALUE;
    }
    long number = body.number(name, 0);
    if (number < 0) {
      throw invalid(body, name, "a non-negative sequence");
    }
    return number;
  }

  /** Reads one of the given strings. An absent or empty field means {@code defaultValue}. */
  public static String oneOf(JsonFields body, String name, String defaultValue, String... others) {
    String text = body.textOrEmpty(name);
    if (text.isEmpty() || text.equals(defaultValue)) {
      return defaultValue;
    }
    if (!List.of(others).contains(text)) {
      throw invalid(body, name, "'" + defaultValue + "' or one of " + List.of(others));
    }
    return text;
  }

  /** Reads an object whose values must all be strings. An absent object is empty. */
  public static Map<String, String> stringMap(JsonFields body, String name) {
    JsonFields object = body.objectOrEmpty(name);
    var strings = new TreeMap<String, String>();
    object.toMap().keySet().forEach(key -> strings.put(key, object.text(key)));
    return strings;
  }

  private static ApiError invalid(JsonFields body, String name, String expected) {
    return ApiError.invalidJson(String.valueOf(body.wrong(name, expected).getMessage()));
  }
}
