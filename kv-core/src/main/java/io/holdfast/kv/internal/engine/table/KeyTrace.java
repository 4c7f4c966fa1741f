package io.holdfast.kv.internal.engine.table;

import java.util.Arrays;
import java.util.List;

/**
 * The immutable, nonempty history of one key. This is a temporary wrapper: to save memory, tables
 * store just the entry, or an array of entries with the oldest first.
 */
public final class KeyTrace {
  /** Either one {@link StoredEntry} or an array of them. */
  private final Object kept;

  KeyTrace(Object kept) {
    this.kept = kept;
  }

  static String keyOf(Object kept) {
    return kept instanceof StoredEntry only ? only.key() : ((StoredEntry[]) kept)[0].key();
  }

  static StoredEntry newestOf(Object kept) {
    if (kept instanceof StoredEntry only) {
      return only;
    }
    StoredEntry[] several = (StoredEntry[]) kept;
    return several[several.length - 1];
  }

  /** Returns the compact representation stored in a table. */
  Object kept() {
    return kept;
  }

  /** Returns the key. */
  public String key() {
    return keyOf(kept);
  }

  /** Returns the entry with the highest revision. */
  public StoredEntry newest() {
    return newestOf(kept);
  }

  /** Returns the entry with the lowest revision. */
  public StoredEntry oldest() {
    return kept instanceof StoredEntry only ? only : ((StoredEntry[]) kept)[0];
  }

  /** Returns the number of entries, at least 1. */
  public int count() {
    return kept instanceof StoredEntry[] several ? several.length : 1;
  }

  /** Returns all entries, oldest first. */
  public List<StoredEntry> all() {
    return kept instanceof StoredEntry only ? List.of(only) : List.of((StoredEntry[]) kept);
  }

  /** Returns a copy with {@code newer} appended and the {@code surplus} oldest entries removed. */
  KeyTrace plus(StoredEntry newer, int surplus) {
    StoredEntry[] before = array();
    int staying = before.length - surplus;
    if (staying == 0) {
      return new KeyTrace(newer);
    }
    StoredEntry[] after = Arrays.copyOfRange(before, surplus, before.length + 1);
    after[staying] = newer;
    return new KeyTrace(after);
  }

  /** Returns a copy without {@code gone}, which must not be the only entry. */
  KeyTrace without(StoredEntry gone) {
    StoredEntry[] before = array();
    int at = indexOf(before, gone);
    if (before.length == 2) {
      return new KeyTrace(before[1 - at]);
    }
    StoredEntry[] after = Arrays.copyOf(before, before.length - 1);
    System.arraycopy(before, at + 1, after, at, before.length - at - 1);
    return new KeyTrace(after);
  }

  /** Returns a copy with the newest entry replaced. */
  KeyTrace withNewest(StoredEntry after) {
    if (kept instanceof StoredEntry) {
      return new KeyTrace(after);
    }
    StoredEntry[] copy = ((StoredEntry[]) kept).clone();
    copy[copy.length - 1] = after;
    return new KeyTrace(copy);
  }

  private StoredEntry[] array() {
    return kept instanceof StoredEntry only ? new StoredEntry[] {only} : (StoredEntry[]) kept;
  }

  private static int indexOf(StoredEntry[] entries, StoredEntry wanted) {
    for (int i = 0; i < entries.length; i++) {
      if (entries[i].revision() == wanted.revision()) {
        return i;
      }
    }
    throw new IllegalStateException(
        "revision "
            + wanted.revision()
            + " is missing from the history of key '"
            + wanted.key()
            + "'");
  }
}
