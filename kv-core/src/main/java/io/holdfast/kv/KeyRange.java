package io.holdfast.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Selects a few live entries by revision for {@link Bucket#rangesAsync}: one key, or the oldest or
 * newest entries under a prefix. Immutable.
 *
 * @param filter a key, or a prefix of whole tokens followed by {@code >}
 * @param newestFirst whether entries are taken from the newest end instead of the oldest
 * @param limit the maximum number of entries, from 0 (count only) to {@value #MAX_LIMIT}
 * @param beforeRevision only entries with a smaller revision are selected; 0 means no bound
 */
public record KeyRange(String filter, boolean newestFirst, int limit, long beforeRevision) {
  /** The maximum number of entries in one range. */
  public static final int MAX_LIMIT = 128;

  /** The maximum number of ranges in one read. */
  public static final int MAX_RANGES = 16;

  /**
   * Validates the range.
   *
   * @throws InvalidArgumentException if the filter has another form or a number is out of range
   */
  public KeyRange {
    Names.checkKey(filter.endsWith(".>") ? filter.substring(0, filter.length() - 2) : filter);
    if (limit < 0 || limit > MAX_LIMIT || beforeRevision < 0) {
      throw new InvalidArgumentException(
          "range '%s' needs a limit from 0 to %s and a revision of 0 or more, got %s and %s"
              .formatted(filter, MAX_LIMIT, limit, beforeRevision));
    }
  }

  /**
   * Selects the live entry of one key.
   *
   * @param key the key
   * @return the range
   */
  public static KeyRange key(String key) {
    return new KeyRange(Names.checkKey(key), false, 1, 0);
  }

  /**
   * Selects the oldest live entries under a prefix.
   *
   * @param prefix a key prefix that ends with a dot
   * @param limit the maximum number of entries
   * @return the range
   */
  public static KeyRange oldest(String prefix, int limit) {
    return new KeyRange(under(prefix), false, limit, 0);
  }

  /**
   * Selects the newest live entries under a prefix.
   *
   * @param prefix a key prefix that ends with a dot
   * @param limit the maximum number of entries
   * @return the range
   */
  public static KeyRange newest(String prefix, int limit) {
    return new KeyRange(under(prefix), true, limit, 0);
  }

  private static String under(String prefix) {
    if (!prefix.endsWith(".")) {
      throw new InvalidArgumentException("range prefix '" + prefix + "' must end with a dot");
    }
    return prefix + '>';
  }

  /**
   * Restricts this range to older entries.
   *
   * @param revision the exclusive upper bound, or 0 for none
   * @return a copy with the new setting
   */
  public KeyRange before(long revision) {
    return new KeyRange(filter, newestFirst, limit, revision);
  }

  /** Returns the prefix with its final dot, or empty if this range is a single key. */
  public Optional<String> prefix() {
    return filter.endsWith(".>")
        ? Optional.of(filter.substring(0, filter.length() - 1))
        : Optional.empty();
  }

  /** Applies this range to live entries that have already been read. */
  public RangeResult select(List<? extends Entry> live) {
    String prefix = prefix().orElse(null);
    var matching = new TreeMap<Long, Entry>();
    for (Entry entry : live) {
      if (prefix == null ? entry.key().equals(filter) : entry.key().startsWith(prefix)) {
        matching.put(entry.revision(), entry);
      }
    }
    return select(matching);
  }

  /** Applies the bound, order and limit to all entries that match the filter, keyed by revision. */
  public RangeResult select(NavigableMap<Long, ? extends Entry> matching) {
    NavigableMap<Long, ? extends Entry> bounded =
        beforeRevision == 0 ? matching : matching.headMap(beforeRevision, false);
    var selected = new ArrayList<Entry>();
    // Not a stream: that would count the whole view first.
    var each = (newestFirst ? bounded.descendingMap() : bounded).values().iterator();
    while (selected.size() < limit && each.hasNext()) {
      selected.add(each.next());
    }
    return new RangeResult(selected, matching.size());
  }

  /**
   * Returns an immutable copy of the ranges of one read.
   *
   * @throws InvalidArgumentException if there are none, or more than {@value #MAX_RANGES}
   */
  public static List<KeyRange> checkAll(List<KeyRange> ranges) {
    if (ranges.isEmpty() || ranges.size() > MAX_RANGES) {
      throw new InvalidArgumentException(
          "a range read needs 1 to " + MAX_RANGES + " ranges, got " + ranges.size());
    }
    return List.copyOf(ranges);
  }
}
