package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.AuthorHeader;
import io.holdfast.kv.internal.engine.table.StoredEntry;

/**
 * Recognizes renewals that change only decimal numbers, such as a counter or timestamp. Their
 * growth is bounded because no number may have more digits than a {@code long}.
 */
final class RenewalCheck {
  private static final int MAX_DIGITS = 19;

  private RenewalCheck() {}

  /** Returns whether {@code put} differs from {@code before} only in decimal numbers. */
  static boolean differsOnlyInNumbers(StoredEntry before, Operation.Put put) {
    return differsOnlyInNumbers(AuthorHeader.blockWithout(before.headers()), put.headers().block())
        && differsOnlyInNumbers(before.value(), put.value());
  }

  private static boolean differsOnlyInNumbers(Bytes before, Bytes after) {
    int b = 0;
    int a = 0;
    while (b < before.length() && a < after.length()) {
      if (!isDigit(before, b)) {
        if (before.at(b++) != after.at(a++)) {
          return false;
        }
        continue;
      }
      int end = digitsEnd(after, a);
      if (end == a || end - a > MAX_DIGITS) {
        return false;
      }
      b = digitsEnd(before, b);
      a = end;
    }
    return b == before.length() && a == after.length();
  }

  private static int digitsEnd(Bytes text, int from) {
    int end = from;
    while (end < text.length() && isDigit(text, end)) {
      end++;
    }
    return end;
  }

  private static boolean isDigit(Bytes text, int at) {
    return text.at(at) >= '0' && text.at(at) <= '9';
  }
}
