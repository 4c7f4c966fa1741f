package io.holdfast.cli.kv;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Entry;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Prints entries and revisions as text or JSON. */
record EntryPrinter(PrintWriter out, boolean json, boolean terminal) {
  private static final Table ENTRIES = new Table("  ", 10, 0, 6);

  /** Prints an entry. Returns false if the output is closed, as after {@code | head}. */
  boolean entry(Entry entry) {
    if (json) {
      out.println(Json.line(fields(entry)));
    } else {
      String value = entry.isMarker() ? "" : " = " + shown(entry.value().utf8());
      out.println(
          ENTRIES.row(entry.revision(), entry.created(), kind(entry), shown(entry.key()) + value));
    }
    return !out.checkError(); // Also flushes.
  }

  private String shown(String text) {
    return terminal ? TerminalText.line(text) : text;
  }

  void revision(String bucket, String key, long revision) {
    if (json) {
      out.println(
          Json.line(
              new LinkedHashMap<>(Map.of("bucket", bucket, "key", key, "revision", revision))));
    } else {
      out.println(revision);
    }
    out.flush();
  }

  private static Map<String, Object> fields(Entry entry) {
    var fields = new Fields();
    fields.put("bucket", entry.bucket().name());
    fields.put("key", entry.key());
    fields.put("revision", entry.revision());
    fields.put("operation", kind(entry));
    fields.put("created", entry.created().toString());
    fields.putAll(ChangeOrigin.of(entry).fields());
    if (!entry.isMarker()) {
      Json.putValue(fields, entry.value());
    }
    return fields;
  }

  private static String kind(Entry entry) {
    return entry.kind().name().toLowerCase(Locale.ROOT);
  }
}
