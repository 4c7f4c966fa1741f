package io.holdfast.config;

import io.holdfast.kv.InvalidArgumentException;

/** Thrown when text does not have the format that a codec expects. It carries no further detail. */
final class WrongFormException extends InvalidArgumentException {
  private static final long serialVersionUID = 1;

  WrongFormException(String text, String form) {
    super("'" + text + "' must be " + form);
  }
}
