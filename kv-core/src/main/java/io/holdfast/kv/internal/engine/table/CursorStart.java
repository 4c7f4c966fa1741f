package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.WatchOptions.Start;

/**
 * The starting point of a cursor, which determines whether compaction affects it.
 *
 * @param position the last revision treated as already read
 * @param initialRevision the bucket's last revision at open
 * @param lossesBefore the compaction state at open
 * @param kind the start mode
 */
record CursorStart(long position, long initialRevision, Losses lossesBefore, Kind kind) {
  enum Kind {
    /** Starts with the newest entry of each key. */
    LISTING,
    /** Starts with all retained entries and no prior state. */
    HISTORY,
    /** Continues after a revision that the consumer has already seen. */
    RESUMED
  }

  static CursorStart of(Start start, PublishedState now) {
    long last = now.lastRevision();
    if (start instanceof Start.Latest) {
      return new CursorStart(0, last, now.losses(), Kind.LISTING);
    }
    if (start instanceof Start.History) {
      return new CursorStart(0, last, now.losses(), Kind.HISTORY);
    }
    long position = start instanceof Start.From from ? Math.max(0, from.revision() - 1) : last;
    return new CursorStart(position, last, now.losses(), Kind.RESUMED);
  }

  /** Returns whether superseded entries at {@code revision} should be skipped. */
  boolean wantsNewestOnly(long revision) {
    return kind == Kind.LISTING && revision <= initialRevision;
  }

  /**
   * Returns whether a cursor at position {@code at} has missed a removed entry and must
   * resynchronize.
   *
   * @param relied the compaction state before the cursor skipped any superseded entry
   * @param delivered whether the cursor has delivered anything; if not, removals from its initial
   *     state are harmless
   */
  boolean isOvertaken(Losses relied, Losses losses, long at, boolean delivered) {
    return switch (kind) {
      // Removing an undelivered key from the initial listing cannot invalidate the consumer's view.
      case LISTING ->
          losses.overtaken() > Math.max(at, initialRevision)
              || (at < losses.surfaced() && losses.surfacings() != relied.surfacings());
      case HISTORY ->
          at < losses.overtaken()
              && (delivered || losses.overtaken() > initialRevision)
              && losses.overtakings() != lossesBefore.overtakings();
      case RESUMED -> at < losses.overtaken() || position < lossesBefore.traceFloor();
    };
  }
}
