package io.holdfast.cli.support;

import java.io.Console;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The {@code --yes} option of destructive commands. They ask only on a terminal. */
public final class Confirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation on a terminal.")
  private boolean yes;

  /** Returns whether {@link #ask} would ask, so that a caller can skip preparing the question. */
  public boolean isNeeded() {
    return !yes && Terminal.console() != null;
  }

  /** Asks if necessary, and ends the command with exit code 1 unless the answer is yes. */
  public void ask(String question) {
    if (!isNeeded()) {
      return;
    }
    Console console = Objects.requireNonNull(Terminal.console());
    String answer = console.readLine("%s [y/N] ", TerminalText.line(question));
    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
      throw new DeclinedException();
    }
  }

  static final class DeclinedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DeclinedException() {
      super("not confirmed, so nothing was changed; scripts can pass --yes");
    }
  }
}
