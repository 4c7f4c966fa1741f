package io.holdfast.cli.support;

import java.io.Console;
import org.jspecify.annotations.Nullable;

/** The terminal of a person who typed the command, as opposed to the pipes of a script. */
public final class Terminal {
  private Terminal() {}

  /** Returns the console if it is a terminal. Since Java 22, a console can exist without one. */
  @SuppressWarnings("SystemConsoleNull")
  public static @Nullable Console console() {
    Console console = System.console();
    try {
      return console != null
              && Boolean.FALSE.equals(Console.class.getMethod("isTerminal").invoke(console))
          ? null
          : console;
    } catch (ReflectiveOperationException before22) {
      return console;
    }
  }
}
