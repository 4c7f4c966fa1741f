package io.holdfast.net.extension;

import io.holdfast.net.json.JsonFields;

/** The version number in extension requests. */
public final class Version {
  /** The version that this release sends and accepts. */
  public static final int CURRENT = 1;

  private Version() {}

  /** Returns whether the request's version is supported. Throws if the version is missing. */
  static boolean isSupported(JsonFields fields) {
    return fields.number("v") == CURRENT;
  }

  /** Returns the error for an unsupported version. */
  static WireError refusal(JsonFields fields) {
    return WireError.of(
        ErrorCode.UNKNOWN_VERSION,
        "unsupported request version "
            + fields.number("v")
            + "; this server supports version "
            + CURRENT);
  }
}
