package io.holdfast.kv.internal;

/**
 * Phrases by which clients recognize errors that have no code of their own. Released servers send
 * them, so they must not change.
 */
public final class ServerMessages {
  /** A node cannot be added, because its name is taken. */
  public static final String NODE_EXISTS = "already has a node";

  /** A write was refused, because the log cannot grow. */
  public static final String DISK_FULL = "the disk has no space";

  /** Each report of a full disk has one of these two phrases. */
  public static final String NO_SPACE = "no space";

  public static final String FREE_SPACE = "free space";

  /** Why a keep-alive is refused during an upgrade. */
  public static final String NO_KEEP_ALIVES =
      "cannot keep leases alive until all nodes are known to run 0.13.0 or later: renew them with an update";

  private ServerMessages() {}

  /** Returns the end of the message of a request that a server has rejected with {@code code}. */
  public static String codeSuffix(int code) {
    return "(" + code + ")";
  }
}
