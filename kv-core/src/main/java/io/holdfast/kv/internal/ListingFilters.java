package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.List;

/** The filters of listings and watches. */
public final class ListingFilters {
  /** About as many keys as fit into one request. */
  public static final int MAX_FILTERS = 65_536;

  /** A scan compares each of these with every key. */
  public static final int MAX_WILDCARD_FILTERS = 1_024;

  private ListingFilters() {}

  /** Validates the filters. None means all keys. */
  public static List<String> checked(String... filters) {
    return filters.length == 0 ? List.of(">") : checked(List.of(filters));
  }

  /** Validates the filters and their number, and returns a copy. */
  public static List<String> checked(List<String> filters) {
    checkCount(filters.size(), MAX_FILTERS, "key filters");
    filters.forEach(Names::checkFilter);
    if (filters.size() > MAX_WILDCARD_FILTERS) {
      long count =
          filters.stream().filter(each -> !Wildcards.literalPrefix(each).equals(each)).count();
      checkCount(count, MAX_WILDCARD_FILTERS, "key filters with a wildcard");
    }
    return List.copyOf(filters);
  }

  private static void checkCount(long count, int limit, String what) {
    if (count > limit) {
      throw new InvalidArgumentException(
          "a listing or watch has "
              + count
              + " "
              + what
              + ", and the limit is "
              + limit
              + ": use wider filters, or several requests");
    }
  }
}
