package io.holdfast.net.protocol.internal;

/** The subjects of the wire extension that the layers below it must recognize. */
public final class ExtensionNames {
  /** The prefix of all extension subjects. */
  public static final String PREFIX = "$HOLDFAST.API.";

  /** The subject of the request for the server's capabilities. */
  public static final String INFO = PREFIX + "INFO";

  private ExtensionNames() {}
}
