package io.holdfast.kv.internal.engine.table;

/**
 * Records removals that can invalidate watches. Only the trace floor is replicated; the other
 * fields serve local cursors. Immutable.
 *
 * @param traceFloor the revision below which a watch cannot resume
 * @param overtaken the highest revision removed while it was its key's newest entry; cursors below
 *     it have missed that entry
 * @param overtakings the number of such removals
 * @param surfaced the highest revision whose removal exposed an older entry, which a listing may
 *     already have skipped
 * @param surfacings the number of removals that exposed an older entry
 */
public record Losses(
    long traceFloor, long overtaken, long overtakings, long surfaced, long surfacings) {
  /** The state before any removal. */
  public static final Losses NONE = atFloor(0);

  /** Creates the state of a bucket without open cursors. */
  public static Losses atFloor(long traceFloor) {
    return new Losses(traceFloor, 0, 0, 0, 0);
  }

  Losses withFloorAtLeast(long revision) {
    return revision <= traceFloor
        ? this
        : new Losses(revision, overtaken, overtakings, surfaced, surfacings);
  }

  /** Records the removal of a key's only entry. */
  Losses plusTrace(StoredEntry lost, long lastRevision) {
    long revision = lost.revision();
    return new Losses(
        Math.max(traceFloor, lost.isLive() ? lastRevision : revision),
        Math.max(overtaken, revision),
        overtakings + 1,
        surfaced,
        surfacings);
  }

  /** Records the removal of a key's newest entry while older ones remain. */
  Losses plusSurfacing(StoredEntry lost) {
    return new Losses(
        traceFloor,
        Math.max(overtaken, lost.revision()),
        overtakings + 1,
        Math.max(surfaced, lost.revision()),
        surfacings + 1);
  }
}
