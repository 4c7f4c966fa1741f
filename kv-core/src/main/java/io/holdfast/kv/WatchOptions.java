package io.holdfast.kv;

import java.util.List;

/**
 * Selects what a watch delivers. Immutable; start with {@link #all}, {@link #key} or {@link
 * #matching}.
 *
 * @param filters one or more keys or patterns (see {@link Bucket}); an entry that matches several
 *     is delivered once
 * @param start the starting point
 * @param markers whether to deliver delete and purge markers
 * @param values whether to deliver values; if false, entries contain {@link Bytes#EMPTY}
 */
public record WatchOptions(List<String> filters, Start start, boolean markers, boolean values) {
  /** The starting point of a watch. */
  public sealed interface Start {
    /** Delivers the newest entry of each matching key in revision order, then updates. */
    Start LATEST = new Latest();

    /** Delivers all retained entries in revision order, then updates. */
    Start HISTORY = new History();

    /** Delivers only entries written after the watch was created. */
    Start UPDATES = new Updates();

    /**
     * Starts at a specific revision, waiting for it if it has not been written yet.
     *
     * @param revision the first revision to deliver
     * @return the starting point
     */
    static Start from(long revision) {
      return new From(revision);
    }

    /** See {@link #LATEST}. */
    record Latest() implements Start {}

    /** See {@link #HISTORY}. */
    record History() implements Start {}

    /** See {@link #UPDATES}. */
    record Updates() implements Start {}

    /** See {@link #from}. */
    record From(long revision) implements Start {}
  }

  /**
   * Copies the filters.
   *
   * @throws InvalidArgumentException if there is no filter or one is invalid
   */
  public WatchOptions {
    filters = Names.checkFilters(filters);
    if (filters.isEmpty()) {
      throw new InvalidArgumentException(
          "a watch needs at least one key filter, such as \">\" for every key");
    }
  }

  /** Returns options that watch every key, starting with its newest entry. */
  public static WatchOptions all() {
    return matching(">");
  }

  /**
   * Watches one key, starting with its newest entry.
   *
   * @param key the key
   * @return the options
   */
  public static WatchOptions key(String key) {
    return matching(Names.checkKey(key));
  }

  /**
   * Watches matching keys, starting with their newest entries.
   *
   * @param filters one or more keys or wildcard patterns
   * @return the options
   */
  public static WatchOptions matching(String... filters) {
    return new WatchOptions(List.of(filters), Start.LATEST, true, true);
  }

  /**
   * Sets the starting point.
   *
   * @param newStart where the watch starts
   * @return a copy with the new setting
   */
  public WatchOptions from(Start newStart) {
    return new WatchOptions(filters, newStart, markers, values);
  }

  /** Returns a copy that omits delete and purge markers. */
  public WatchOptions withoutMarkers() {
    return new WatchOptions(filters, start, false, values);
  }

  /** Returns a copy that delivers entries without their values. */
  public WatchOptions withoutValues() {
    return new WatchOptions(filters, start, markers, false);
  }
}
