package io.holdfast.net.internal.wire;

/** The subjects of the wire extension that the layers below it must recognize. */
public final class ExtensionNames {
  /** The prefix of all extension subjects. */
  public static final String PREFIX = "$HOLDFAST.API.";

  /** The subject of the request for the server's capabilities. */
  public static final String INFO = PREFIX + "INFO";

  /** The header of {@link #INFO} that says whether a connection is active or spare. */
  public static final String LINK = "Holdfast-Link";

  /** The value of {@link #LINK} for the connection that carries a client's calls. */
  public static final String ACTIVE = "active";

  /** The value of {@link #LINK} for a connection that the server may close to make room. */
  public static final String SPARE = "spare";

  /** The error with which the server closes a spare connection. */
  public static final String SPARE_EVICTED = "No Room For A Spare Connection";

  private ExtensionNames() {}
}
