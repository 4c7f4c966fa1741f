package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import java.nio.file.Path;

/** A location in a configuration file. Line numbers start at 1. */
record SourceLocation(Path file, int line) {
  /** Creates an error at this location; {@code what} must not contain a secret. */
  InvalidArgumentException error(String what) {
    return new InvalidArgumentException(this + ": " + Excerpt.ofMessage(what));
  }

  @Override
  public String toString() {
    return file + ":" + line;
  }
}
