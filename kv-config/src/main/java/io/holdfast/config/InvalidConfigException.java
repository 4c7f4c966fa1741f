package io.holdfast.config;

import io.holdfast.kv.HoldfastException;

/**
 * Thrown when stored configuration is invalid and there is no valid value to fall back on. The
 * message names the key, its value (unless secret) and the expected format.
 */
public final class InvalidConfigException extends HoldfastException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param message a description of each invalid key
   */
  public InvalidConfigException(String message) {
    super(message);
  }
}
