package io.holdfast.cli.support;

import java.io.Console;
import org.jspecify.annotations.Nullable;

/** The terminal of a person who typed the command, as opposed to the pipes of a script. */
public final class Terminal {
  private Terminal() {}

  /** Returns the console if it is a terminal. A console can exist without one. */
  @SuppressWarnings("SystemConsoleNull")
  public static @Nullable Console console() {
    Console console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }
}
