package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Ttl;

/** Creates entries for tests of the data structures that store them. */
final class Stored {
  private static final BucketId BUCKET = new BucketId("bucket", 1);

  private Stored() {}

  /** A plain entry without a value. */
  static StoredEntry entry(String key, long revision) {
    return of(key, EntryKind.PUT, revision);
  }

  /** The marker of a delete. */
  static StoredEntry marker(String key, long revision) {
    return of(key, EntryKind.DELETE, revision);
  }

  private static StoredEntry of(String key, EntryKind kind, long revision) {
    var entry =
        new Entry(
            BUCKET,
            key,
            kind,
            MarkerReason.CLIENT,
            Bytes.EMPTY,
            Headers.NONE,
            revision,
            0,
            Ttl.NONE,
            null);
    return new StoredEntry(entry, null, 0, 0);
  }
}
