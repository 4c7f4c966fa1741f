package io.holdfast.kv;

import java.util.List;
import java.util.Optional;

/**
 * The result of reading one {@link KeyRange}. Immutable.
 *
 * @param entries the selected entries, in the order that the range requests
 * @param count the number of live keys that match the filter, regardless of limit and revision
 *     bound
 */
public record RangeResult(List<Entry> entries, long count) {
  /** Copies the list. */
  public RangeResult {
    entries = List.copyOf(entries);
  }

  /** Returns the first selected entry, if there is one. */
  public Optional<Entry> first() {
    return entries.isEmpty() ? Optional.empty() : Optional.of(entries.get(0));
  }

  /** Applies each range to a complete listing. For stores that cannot read ranges natively. */
  public static Listing<RangeResult> selectAll(List<KeyRange> ranges, Listing<Entry> live) {
    return new Listing<>(
        ranges.stream().map(range -> range.select(live.items())).toList(), live.revision());
  }
}
