package io.holdfast.node;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.watch.StateUsage;

/** The quota to set at startup, in bytes or {@link StateUsage#NO_QUOTA}. */
record QuotaSetting(long bytes) {
  static final QuotaSetting NONE = new QuotaSetting(StateUsage.NO_QUOTA);

  static QuotaSetting of(long bytes) {
    if (bytes < 1) {
      throw new InvalidArgumentException(
          "invalid quota of " + bytes + " bytes: expected at least 1");
    }
    return new QuotaSetting(bytes);
  }
}
