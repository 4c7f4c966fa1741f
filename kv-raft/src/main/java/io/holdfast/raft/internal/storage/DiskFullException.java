package io.holdfast.raft.internal.storage;

import io.holdfast.kv.UnavailableException;

/**
 * Thrown when there is no disk space for a write. Nothing was written, reads continue, and the
 * write can be retried once space is freed (guarantee G15).
 */
public final class DiskFullException extends UnavailableException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public DiskFullException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }
}
