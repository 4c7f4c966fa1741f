package io.holdfast.cli.settings.format;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;

/** A setting as a file spells it, such as {@code hosts[0]}, and where it was found. */
record Assignment(String name, String value, String source, int line) {
  InvalidArgumentException error(String what) {
    return new InvalidArgumentException(source + ":" + line + ": " + Excerpt.ofMessage(what));
  }
}
