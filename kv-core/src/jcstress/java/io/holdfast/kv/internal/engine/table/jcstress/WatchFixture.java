package io.holdfast.kv.internal.engine.table.jcstress;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Ttl;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.internal.engine.table.KeyTrace;
import io.holdfast.kv.internal.engine.table.StoredEntry;
import java.lang.invoke.VarHandle;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** An empty table, and the steps in which the apply thread writes to it. */
final class WatchFixture {
  private static final BucketConfig CONFIG = BucketConfig.of("stage");
  private static final BucketId ID = new BucketId("stage", 1);

  final EntryTable table = new EntryTable(ID, CONFIG, Instant.EPOCH);

  void insert(String key, long revision) {
    table.insert(stored(key, revision));
  }

  /** Writes a key with a history of one, which removes its previous entry in the same step. */
  void overwrite(String key, long revision) {
    KeyTrace trace = Objects.requireNonNull(table.trace(key), "a key that was inserted");
    table.append(trace, stored(key, revision), 1);
  }

  /** Writes a key of which all entries are kept. */
  void add(String key, long revision) {
    KeyTrace trace = Objects.requireNonNull(table.trace(key), "a key that was inserted");
    table.append(trace, stored(key, revision), 0);
  }

  /** Removes the newest entry of a key, without a marker. */
  void remove(String key, long lastRevision) {
    KeyTrace trace = Objects.requireNonNull(table.trace(key), "a key that was inserted");
    table.remove(trace, trace.newest(), lastRevision);
  }

  /** Installs a snapshot of two keys, in which everything before the first was lost. */
  void install(String first, long firstRevision, String second, long secondRevision) {
    var entries = List.of(stored(first, firstRevision), stored(second, secondRevision));
    table.restore(entries, CONFIG, secondRevision, firstRevision - 1);
  }

  private static StoredEntry stored(String key, long revision) {
    var entry =
        new Entry(
            ID,
            key,
            EntryKind.PUT,
            MarkerReason.CLIENT,
            Bytes.EMPTY,
            Headers.NONE,
            revision,
            0,
            Ttl.NONE,
            null);
    return new StoredEntry(entry, null, 0, revision);
  }

  void publish(long revision) {
    table.publish(CONFIG, revision);
  }

  void signal() {
    VarHandle.fullFence();
    table.signal();
  }
}
