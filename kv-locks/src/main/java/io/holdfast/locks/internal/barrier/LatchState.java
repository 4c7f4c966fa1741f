package io.holdfast.locks.internal.barrier;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.WriteOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a latch. There is no entry before the first countdown, and the list of parts
 * is dropped at zero.
 *
 * @param counted the escaped names of the counted parts
 * @param left the remaining count
 * @param revision the revision of the entry, or 0 if there is none
 */
record LatchState(NamedLatch latch, List<String> counted, int left, long revision) {
  private static final String COUNT = "Latch-Count";
  private static final String LEFT = "Latch-Left";

  /**
   * Decodes {@code found}, which is null for a new latch.
   *
   * @throws InvalidArgumentException if the entry is malformed or has a different initial count
   */
  static LatchState of(NamedLatch latch, @Nullable Entry found) {
    if (found == null) {
      return new LatchState(latch, List.of(), latch.count(), 0);
    }
    int said = number(found, COUNT);
    int left = number(found, LEFT);
    if (said < 0 || left < 0) {
      throw new InvalidArgumentException(
          "key '" + latch.key() + "' was not written by a latch: delete it to reset the latch");
    }
    if (said != latch.count()) {
      throw new InvalidArgumentException(
          latch
              + " has the initial count "
              + said
              + ", not "
              + latch.count()
              + ": use the same number everywhere, or delete it first");
    }
    return new LatchState(latch, found.value().utf8().lines().toList(), left, found.revision());
  }

  /** Returns whether the count is zero, using only the headers. */
  static boolean isOpen(Entry entry) {
    return number(entry, LEFT) == 0;
  }

  private static int number(Entry entry, String header) {
    try {
      return entry.headers().first(header).map(Integer::parseInt).orElse(-1);
    } catch (NumberFormatException damaged) {
      return -1;
    }
  }

  /** Returns whether counting {@code part} would have no effect. */
  boolean isDone(String part) {
    return left == 0 || counted.contains(part);
  }

  /** Counts {@code part} if the latch is unchanged since it was read. */
  Transaction countDown(String part) {
    var parts = new ArrayList<String>();
    if (left > 1) {
      parts.addAll(counted);
      parts.add(part);
    }
    var headers =
        Headers.of(COUNT, Integer.toString(latch.count()), LEFT, Integer.toString(left - 1));
    String key = latch.key();
    return Transaction.when(
            revision == 0 ? new Condition.KeyAbsent(key) : new Condition.KeyAt(key, revision))
        .then(WriteOptions.DEFAULT.headers(headers).put(key, Bytes.utf8(String.join("\n", parts))))
        .build();
  }
}
