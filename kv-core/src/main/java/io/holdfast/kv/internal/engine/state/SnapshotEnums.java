package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.EntryKind;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.internal.engine.command.ByteTable;
import io.holdfast.kv.internal.engine.table.QuotaSource;
import java.util.List;

/** The encoding of enums in snapshots. */
final class SnapshotEnums {
  static final ByteTable<EntryKind> KINDS =
      new ByteTable<>("entry kind", List.of(EntryKind.PUT, EntryKind.DELETE, EntryKind.PURGE));

  static final ByteTable<MarkerReason> REASONS =
      new ByteTable<>(
          "marker reason",
          List.of(MarkerReason.CLIENT, MarkerReason.EXPIRED, MarkerReason.LEASE_ENDED));

  static final ByteTable<QuotaSource> QUOTA_SOURCES =
      new ByteTable<>("quota source", List.of(QuotaSource.values()));

  private SnapshotEnums() {}
}
