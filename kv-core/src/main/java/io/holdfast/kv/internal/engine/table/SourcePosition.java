package io.holdfast.kv.internal.engine.table;

/**
 * The progress of copying from a source bucket.
 *
 * @param incarnation the source's incarnation
 * @param revision the last source revision copied
 */
public record SourcePosition(long incarnation, long revision) {
  /** Nothing was copied yet. */
  public static final SourcePosition NONE = new SourcePosition(0, 0);

  /**
   * Returns the position for the given source incarnation: 0 if it is newer, or -1 if it is older.
   */
  public long revisionIn(long ofIncarnation) {
    return ofIncarnation == incarnation ? revision : ofIncarnation > incarnation ? 0 : -1;
  }
}
