package io.holdfast.node.internal.assembly;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.engine.table.StateUsage;

/** The quota to set at startup, in bytes or {@link StateUsage#NO_QUOTA}. */
public record QuotaSetting(long bytes) {
  public static final QuotaSetting NONE = new QuotaSetting(StateUsage.NO_QUOTA);

  public static QuotaSetting of(long bytes) {
    if (bytes < 1) {
      throw new InvalidArgumentException(
          "invalid quota of " + bytes + " bytes: expected at least 1");
    }
    return new QuotaSetting(bytes);
  }
}
