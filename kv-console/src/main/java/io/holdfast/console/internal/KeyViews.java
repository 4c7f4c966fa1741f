package io.holdfast.console.internal;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Waiting;
import io.holdfast.net.json.JsonBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;

/** The bucket list, the key browser and the history of a key. */
final class KeyViews {
  private static final int CACHED_PAGES = 16;

  /** Identifies a page by the whole status, because expiry need not add a revision. */
  private record PageId(BucketStatus bucket, String search, String offset) {}

  /** Holds no values, which may be large. */
  private record KeyPage(int total, int offset, List<String> keys) {}

  /** Spares an unchanged bucket the scan. Confined to the console's worker. */
  private final Map<PageId, KeyPage> pages = new HashMap<>();

  static Bytes buckets(Query query) throws InterruptedException {
    List<String> names = query.list().stream().map(BucketConfig::name).toList();
    return JsonBody.of(body -> body.texts("names", names));
  }

  Bytes keys(Query query) throws InterruptedException {
    Bucket bucket = query.readable(List.of(">"));
    var id = new PageId(bucket.status(), query.parameter("q"), query.parameter("offset"));
    KeyPage known = pages.get(id);
    KeyPage page = known == null ? select(query, bucket.entries().items()) : known;
    if (pages.size() == CACHED_PAGES && known == null) {
      pages.clear();
    }
    pages.put(id, page);
    var reads = page.keys().stream().map(bucket::getAsync).toList();
    var rows = new ArrayList<Entry>();
    for (var read : reads) {
      Waiting.on(read).ifPresent(rows::add);
    }
    return JsonBody.of(
        body ->
            Query.page(
                body,
                page.total(),
                page.offset(),
                rows,
                (row, entry) -> entry(row, entry, ValuePreview.SHORT)));
  }

  /** Orders only the keys up to the end of the requested page. */
  private static KeyPage select(Query query, List<Entry> entries) {
    List<String> matches = entries.stream().map(Entry::key).filter(query::matches).toList();
    int offset = query.offset(matches.size());
    var remaining = new PriorityQueue<>(matches);
    return new KeyPage(
        matches.size(),
        offset,
        Stream.generate(remaining::remove)
            .limit(Math.min(matches.size(), offset + Query.PAGE_SIZE))
            .skip(offset)
            .toList());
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
