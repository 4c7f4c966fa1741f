package io.holdfast.net.server.internal.jetstream.consumer.feed;

import io.holdfast.kv.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a consumer's entries in revision order. Confined to the consumer's thread.
 *
 * <p>JetStream consumers silently skip lost history. Where a store cursor would report compaction,
 * a feed continues with the retained entries.
 */
public interface ConsumerFeed extends AutoCloseable {
  /** Returns the next entries, possibly none, or null if the bucket was deleted. */
  @Nullable Slice read(int maxEntries, long maxBytes);

  /** Returns the number of unread matching entries. */
  long pending();

  /** Returns the last revision scanned. */
  long position();

  /** Returns the bucket's incarnation. */
  long incarnation();

  /** Returns the revision up to which only each key's latest entry is read, or 0. */
  long newestOnlyUpTo();

  /** Returns a previously read entry, or null if it is no longer retained. */
  @Nullable Entry at(long revision);

  /** Unregisters from the store until the next read, so that writes do not notify this feed. */
  void suspend();

  @Override
  void close();

  /**
   * The result of one read.
   *
   * @param pending the number of entries that remain unread
   */
  record Slice(List<Entry> entries, long pending) {}

  /** Returns an empty feed, for filters that cannot match any key. */
  static ConsumerFeed empty(long incarnation, long position) {
    return new ConsumerFeed() {
      @Override
      public Slice read(int maxEntries, long maxBytes) {
        return new Slice(List.of(), 0);
      }

      @Override
      public long pending() {
        return 0;
      }

      @Override
      public long position() {
        return position;
      }

      @Override
      public long incarnation() {
        return incarnation;
      }

      @Override
      public long newestOnlyUpTo() {
        return 0;
      }

      @Override
      public @Nullable Entry at(long revision) {
        return null;
      }

      @Override
      public void suspend() {}

      @Override
      public void close() {}
    };
  }
}
