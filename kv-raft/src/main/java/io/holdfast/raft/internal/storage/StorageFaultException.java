package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;

/**
 * Thrown when a storage write or sync fails. The failure is fatal: the write's outcome is unknown,
 * all later calls fail, and the sync is never retried (guarantee G16). Fix the cause and restart
 * the process.
 */
public final class StorageFaultException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param message the detail message
   */
  public StorageFaultException(String message) {
    super(message);
  }

  /**
   * Creates an exception with a cause.
   *
   * @param message the detail message
   * @param cause the underlying failure
   */
  public StorageFaultException(String message, Throwable cause) {
    super(message, cause);
  }
}
