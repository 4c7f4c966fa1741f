package io.holdfast.election.internal.partition;

import io.holdfast.kv.Entry;
import io.holdfast.kv.InvalidArgumentException;
import java.util.List;

/** Bounds what the shares and notes of a bucket expand to, because small ones can fill the heap. */
final class ReportSize {
  static final int MAX_LINES = 200_000;
  private static final int MAX_BYTES = 16 << 20;

  private ReportSize() {}

  /**
   * Measures the entries one at a time, before any is parsed.
   *
   * @throws InvalidArgumentException if they expand beyond a limit
   */
  static void check(List<Entry> sharesAndNotes) {
    long bytes = 0;
    long lines = 0;
    for (Entry entry : sharesAndNotes) {
      String text = Gzip.start(entry.value(), Notes.MAX_BYTES + 1);
      bytes += text.length();
      // A longer value is never parsed.
      lines += text.length() > Notes.MAX_BYTES ? 0 : text.lines().count();
      if (bytes > MAX_BYTES || lines > MAX_LINES) {
        throw new InvalidArgumentException(
            "the partitions and their notes exceed %s lines or %s MiB, the limit of a report: spread the sets over several buckets"
                .formatted(MAX_LINES, MAX_BYTES >> 20));
      }
    }
  }
}
