package io.holdfast.console.internal;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.MessageHeader;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.Cursor;
import io.holdfast.net.internal.json.JsonBody;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The bucket list, the key browser and the history of a key. */
final class KeyViews {
  private static final int CACHED_PAGES = 16;
  private static final int MAX_FOLDERS = 30;
  private static final int BATCH = 1024;
  private static final int MAX_WRITES_DURING_SCAN = 100_000;

  /** Identifies a page by the whole status, because expiry need not add a revision. */
  private record PageId(BucketStatus bucket, List<String> parameters) {}

  /** Holds no values, which may be large. */
  private record KeyPage(
      int total, int offset, List<String> keys, SortedMap<String, Integer> folders) {}

  /** Spares an unchanged bucket the scan. Confined to the console's worker. */
  private final Map<PageId, KeyPage> pages = new HashMap<>();

  static Bytes buckets(Query query) throws InterruptedException {
    List<String> names = query.list().stream().map(BucketConfig::name).toList();
    return JsonBody.of(body -> body.texts("names", names));
  }

  Bytes keys(Query query) throws InterruptedException {
    BucketView bucket = query.replica();
    BucketStatus status = bucket.status();
    var id =
        new PageId(
            status, Stream.of("q", "offset", "folder", "order").map(query::parameter).toList());
    KeyPage known = pages.get(id);
    KeyPage page = known == null ? select(query, bucket) : known;
    if (pages.size() == CACHED_PAGES && known == null) {
      pages.clear();
    }
    pages.put(id, page);
    List<Entry> rows = page.keys().stream().map(bucket::latest).filter(Objects::nonNull).toList();
    return JsonBody.of(body -> {
      Query.page(
          body,
          page.total(),
          page.offset(),
          rows,
          (row, entry) -> entry(row, entry, ValuePreview.SHORT));
      body.number("entries", status.entries())
          .number("bytes", status.bytes())
          .flag("moreFolders", page.folders().size() > MAX_FOLDERS)
          .objects(
              "folders",
              page.folders().entrySet().stream().limit(MAX_FOLDERS).toList(),
              (out, each) -> out.text("name", each.getKey()).number("keys", each.getValue()));
    });
  }

  /** Selects a page by key or by recency. Searches and recent changes include deleted keys. */
  private static KeyPage select(Query query, BucketView bucket) {
    boolean recent = query.parameter("order").equals("recent");
    boolean deleted = recent || !query.parameter("q").isEmpty();
    String folder = query.parameter("folder");
    var matches = new LinkedHashSet<String>();
    try (Cursor cursor = bucket.open(WatchOptions.matching(">"), () -> {})) {
      Cursor.Batch.Entries batch;
      do {
        if (!(cursor.read(BATCH, Long.MAX_VALUE) instanceof Cursor.Batch.Entries read)) {
          throw new UnavailableException("the bucket changed while its keys were listed; retrying");
        }
        batch = read;
        for (Entry entry : batch.entries()) {
          String key = entry.key();
          // A key that is written during the scan appears again, in its new place.
          matches.remove(key);
          if ((deleted || !entry.isMarker()) && key.startsWith(folder) && query.matches(key)) {
            matches.add(key);
          }
        }
      } while (batch.pending() > 0
          && !batch.entries().isEmpty()
          && batch.position() < cursor.initialRevision() + MAX_WRITES_DURING_SCAN);
    }
    int offset = query.offset(matches.size());
    // The heap orders only the keys up to the end of the requested page.
    Supplier<String> next =
        recent ? new ArrayDeque<>(matches)::removeLast : new PriorityQueue<>(matches)::remove;
    return new KeyPage(
        matches.size(),
        offset,
        Stream.generate(next)
            .limit(Math.min(matches.size(), offset + Query.PAGE_SIZE))
            .skip(offset)
            .toList(),
        folders(matches, folder));
  }

  /** Counts the keys under each next segment, for the first few segments and one more. */
  private static SortedMap<String, Integer> folders(Set<String> keys, String parent) {
    var folders = new TreeMap<String, Integer>();
    for (String key : keys) {
      int dot = key.indexOf('.', parent.length());
      if (dot >= 0) {
        folders.merge(key.substring(0, dot + 1), 1, Integer::sum);
        if (folders.size() > MAX_FOLDERS + 1) {
          folders.pollLastEntry();
        }
      }
    }
    return folders;
  }

  /** Returns all retained revisions, oldest first. The bucket's history limit bounds them. */
  static Bytes history(Query query) throws InterruptedException {
    List<Entry> entries = query.history(query.parameter("name"));
    return JsonBody.of(body ->
        body.number("now", System.currentTimeMillis())
            .objects("rows", entries, KeyViews::revision));
  }

  private static void revision(JsonBody row, Entry entry) {
    entry(row, entry, ValuePreview.LONG);
    entry.author().ifPresent(author -> row.text("author", author));
    MessageHeader.in(entry.headers()).ifPresent(message -> row.text("message", message));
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
