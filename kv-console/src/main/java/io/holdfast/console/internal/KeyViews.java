package io.holdfast.console.internal;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.net.json.JsonBody;
import java.util.Comparator;
import java.util.List;

/** The bucket list, the key browser and the history of a key. */
final class KeyViews {
  private KeyViews() {}

  static Bytes buckets(Query query) throws InterruptedException {
    List<String> names = query.buckets();
    return JsonBody.of(body -> body.texts("names", names));
  }

  static Bytes keys(Query query) throws InterruptedException {
    List<Entry> entries =
        query.entries(List.of(">")).items().stream()
            .filter(entry -> query.matches(entry.key()))
            .sorted(Comparator.comparing(Entry::key))
            .toList();
    return JsonBody.of(
        body -> query.page(body, entries, (row, entry) -> entry(row, entry, ValuePreview.SHORT)));
  }

  /** Returns all retained revisions, oldest first. The bucket's history limit bounds them. */
  static Bytes history(Query query) throws InterruptedException {
    List<Entry> entries = query.history(query.parameter("name"));
    return JsonBody.of(
        body ->
            body.number("now", System.currentTimeMillis())
                .objects("rows", entries, (row, entry) -> entry(row, entry, ValuePreview.LONG)));
  }

  private static void entry(JsonBody row, Entry entry, int limit) {
    // Text, because JavaScript numbers have only 53 bits.
    row.text("key", entry.key())
        .text("revision", Long.toString(entry.revision()))
        .number("time", entry.created().toEpochMilli())
        .flag("deleted", entry.isMarker());
    ValuePreview.write(row, entry.key(), entry.value(), limit);
  }
}
