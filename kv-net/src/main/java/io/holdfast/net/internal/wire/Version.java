package io.holdfast.net.internal.wire;

import io.holdfast.net.internal.json.JsonFields;

/** The version number in extension requests. */
public final class Version {
  /** The version that this release sends and accepts. */
  public static final int CURRENT = 1;

  private Version() {}

  /** Returns whether the request's version is supported. Throws if the version is missing. */
  public static boolean isSupported(JsonFields fields) {
    return fields.number("v") == CURRENT;
  }

  /** Returns the error for an unsupported version. */
  public static WireError refusal(JsonFields fields) {
    return WireError.of(
        ErrorCode.UNKNOWN_VERSION,
        "unsupported request version "
            + fields.number("v")
            + "; this server supports version "
            + CURRENT);
  }
}
