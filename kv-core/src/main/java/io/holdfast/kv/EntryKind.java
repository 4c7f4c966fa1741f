package io.holdfast.kv;

/** The type of an entry. */
public enum EntryKind {
  /** A value was written. */
  PUT,
  /** The key was deleted; older revisions stay in its history. */
  DELETE,
  /** The key was deleted together with its history, or it expired. */
  PURGE;

  /** Returns whether this is a delete or purge marker. */
  public boolean isMarker() {
    return this != PUT;
  }
}
