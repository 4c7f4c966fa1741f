package io.holdfast.kv.internal;

import io.holdfast.kv.Names;
import java.util.Arrays;
import java.util.List;

/** The filters of {@code keys} and {@code entries}. */
public final class ListingFilters {
  private ListingFilters() {}

  /** Validates the filters. None means all keys. */
  public static List<String> checked(String... filters) {
    Arrays.stream(filters).forEach(Names::checkFilter);
    return filters.length == 0 ? List.of(">") : List.of(filters);
  }
}
