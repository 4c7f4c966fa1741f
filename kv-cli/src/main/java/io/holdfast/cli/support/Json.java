package io.holdfast.cli.support;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Map;

/** Formats the output of {@code --json}, one object per line. */
public final class Json {
  private Json() {}

  /** Adds {@code value} as text, or as Base64 if it is not valid UTF-8. */
  public static void putValue(Map<String, Object> fields, Bytes value) {
    byte[] bytes = value.toArray();
    if (Utf8.isValid(bytes)) {
      fields.put("value", value.utf8());
    } else {
      fields.put("value_base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  /** Formats a failure. */
  public static String error(String message, int exitCode) {
    var fields = Fields.of("error", message).and("exit_code", exitCode);
    return line(fields);
  }

  /** Formats {@code fields} as one line, in iteration order. */
  public static String line(Map<String, ?> fields) {
    try {
      // JSON leaves C1 and bidirectional controls as they are; their escapes are valid JSON too.
      return TerminalText.shown(JSON.std.asString(fields));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot format the output as JSON", e);
    }
  }
}
