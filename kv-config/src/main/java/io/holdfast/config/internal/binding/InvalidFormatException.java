package io.holdfast.config.internal.binding;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;

/** Thrown when text does not have the format that a codec expects. It carries no further detail. */
public final class InvalidFormatException extends InvalidArgumentException {
  private static final long serialVersionUID = 1;

  public InvalidFormatException(String text, String form) {
    super("'" + Excerpt.of(text) + "' must be " + form);
  }
}
