package io.holdfast.cli.kv;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.MessageHeader;
import java.util.LinkedHashMap;
import java.util.Map;

/** Who wrote an entry, and why. Each is empty if it is not known. */
public record ChangeOrigin(String author, String message) {
  public static ChangeOrigin of(Entry entry) {
    return new ChangeOrigin(
        entry.author().orElse(""), MessageHeader.in(entry.headers()).orElse(""));
  }

  /** Returns the known parts as the end of a line. The caller escapes it. */
  public String text() {
    return (author.isEmpty() ? "" : ", by " + author) + (message.isEmpty() ? "" : ": " + message);
  }

  /** Returns the known parts as JSON fields. */
  public Map<String, String> fields() {
    var fields = new LinkedHashMap<String, String>();
    fields.put("author", author);
    fields.put("message", message);
    fields.values().removeIf(String::isEmpty);
    return fields;
  }
}
