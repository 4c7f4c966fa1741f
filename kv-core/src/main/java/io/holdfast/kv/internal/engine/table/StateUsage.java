package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Names;
import io.holdfast.kv.Republish;

/**
 * The quota usage of a store. Immutable.
 *
 * <p>An entry counts as its key, headers and value plus {@link #ENTRY_BYTES}. A bucket counts as
 * its configuration text plus {@link #BUCKET_BYTES}. Deduplication records count while retained:
 * for the duplicate window, and at least 2 minutes for Holdfast clients.
 *
 * @param bytes the current usage
 * @param quota the limit, or {@link #NO_QUOTA}
 */
public record StateUsage(long bytes, long quota) {
  /** The value for an unlimited quota. */
  public static final long NO_QUOTA = -1;

  /** The memory overhead per entry, measured at 130 to 147 bytes with a million keys (ADR 007). */
  public static final int ENTRY_BYTES = 150;

  /** The measured memory overhead of an empty bucket. */
  public static final int BUCKET_BYTES = 2_400;

  /** The memory overhead of a retained message ID, excluding its text. */
  public static final int ID_BYTES = 150;

  /** The memory overhead per Holdfast client, excluding its name and outcomes. */
  public static final int CLIENT_BYTES = 350;

  /** The memory used by a stored request outcome. */
  public static final int ANSWER_BYTES = 100;

  private static final int LARGE_VALUE_BYTES = 128 << 10;
  private static final int OWNER_BYTES = 240;

  /** Returns the usage of an empty bucket with this configuration. */
  public static long ofConfig(BucketConfig config) {
    long text = Names.utf8Length(config.name());
    text += Names.utf8Length(config.description());
    for (var named : config.metadata().entrySet()) {
      text += Names.utf8Length(named.getKey());
      text += Names.utf8Length(named.getValue());
    }
    Republish republish = config.republish();
    if (republish != null) {
      text += Names.utf8Length(republish.source()) + Names.utf8Length(republish.destination());
    }
    for (BucketSource source : config.sources()) {
      text += Names.utf8Length(source.id());
    }
    return BUCKET_BYTES + text;
  }

  /**
   * Returns the usage of {@code entries} entries whose keys, headers and values total {@code
   * bytes}.
   */
  public static long ofEntries(long entries, long bytes) {
    return entries * ENTRY_BYTES + bytes;
  }

  /**
   * Returns what an entry costs beyond {@link #ofEntries}, unless the accounting is {@link
   * QuotaSource#LEGACY}. The G1 collector can waste as much space as a large array takes, and an
   * owned key needs index entries.
   */
  public static long surcharge(int valueBytes, boolean owned) {
    return (valueBytes > LARGE_VALUE_BYTES ? valueBytes : 0L) + (owned ? OWNER_BYTES : 0);
  }

  /** Returns the surcharge of a stored entry. */
  public static long surcharge(Entry entry) {
    return surcharge(entry.value().length(), entry.owner().isPresent());
  }
}
