package io.holdfast.net.internal.wire;

import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.RangeResult;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The fields that turn a {@code LIST} into a range read. */
public final class RangeJson {
  private RangeJson() {}

  /** Adds the ranges to a request whose filters are those of the ranges. */
  public static void write(JsonBody body, List<KeyRange> ranges) {
    body.objects(
        "ranges",
        ranges,
        (each, range) ->
            each.number("limit", range.limit())
                .optionalFlag("newest", range.newestFirst())
                .optionalNumber("before", range.beforeRevision(), 0));
  }

  /** Reads the ranges of a request, or returns an empty list if it is a plain listing. */
  public static List<KeyRange> read(JsonFields fields, List<String> filters) {
    if (!fields.has("ranges")) {
      return List.of();
    }
    List<JsonFields> bounds = fields.objects("ranges");
    if (bounds.size() != filters.size() || fields.flag("history")) {
      throw fields.wrong("ranges", "one object for each filter, in a request without history");
    }
    var ranges = new ArrayList<KeyRange>();
    for (JsonFields bound : bounds) {
      long limit = bound.number("limit");
      if (limit < 0 || limit > KeyRange.MAX_LIMIT) {
        throw bound.wrong("limit", "a number from 0 to " + KeyRange.MAX_LIMIT);
      }
      ranges.add(
          new KeyRange(
              filters.get(ranges.size()),
              bound.flag("newest"),
              (int) limit,
              bound.number("before", 0)));
    }
    return KeyRange.checkAll(ranges);
  }

  /** Returns the entries of all results, each once, in revision order. */
  public static Listing<Entry> union(Listing<RangeResult> results) {
    var entries = new TreeMap<Long, Entry>();
    results
        .items()
        .forEach(range -> range.entries().forEach(entry -> entries.put(entry.revision(), entry)));
    return new Listing<>(List.copyOf(entries.values()), results.revision());
  }

  /** Adds the counts to a reply whose entries are the {@link #union}. */
  public static void writeCounts(JsonBody body, List<RangeResult> results) {
    body.objects("ranges", results, (each, range) -> each.number("count", range.count()));
  }

  /** Computes the results from a reply and its entries. */
  public static Listing<RangeResult> results(
      JsonFields reply, Listing<Entry> entries, List<KeyRange> ranges) {
    List<JsonFields> counts = reply.objects("ranges");
    if (counts.size() != ranges.size()) {
      throw reply.wrong("ranges", "one object for each range of the request");
    }
    var results = new ArrayList<RangeResult>();
    for (int i = 0; i < ranges.size(); i++) {
      results.add(
          new RangeResult(
              ranges.get(i).select(entries.items()).entries(), counts.get(i).number("count")));
    }
    return new Listing<>(results, entries.revision());
  }
}
