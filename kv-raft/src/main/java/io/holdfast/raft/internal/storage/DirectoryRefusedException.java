package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;

/**
 * Thrown when an intact data directory cannot be opened: it is in use, belongs to another node, has
 * a newer format or is not writable.
 */
public final class DirectoryRefusedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public DirectoryRefusedException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public DirectoryRefusedException(String message, Throwable cause) {
    super(message, cause);
  }
}
