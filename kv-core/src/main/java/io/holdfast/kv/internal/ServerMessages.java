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

  private ServerMessages() {}
}
