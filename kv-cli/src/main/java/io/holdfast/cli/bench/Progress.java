package io.holdfast.cli.bench;

import java.io.PrintWriter;

/** Shows the current step on one updating terminal line. Not thread-safe. */
public final class Progress {
  private final PrintWriter err;
  private final boolean terminal;
  private String current = "";

  /** Creates a progress line, which stays silent unless the launcher detected a terminal. */
  public Progress(PrintWriter err) {
    this.err = err;
    this.terminal = System.getenv("HOLDFAST_TERMINAL") != null;
  }

  void show(String row, String server, String step) {
    current = row + " · " + server + " · " + step;
    print(current);
  }

  /** Appends {@code detail} to the current step. */
  void detail(String detail) {
    print(current + " · " + detail);
  }

  private void print(String line) {
    if (terminal) {
      // Wrapping is off meanwhile: a wrapped line could not be overwritten.
      err.print("\r\033[K\033[?7l\033[2m" + line + "\033[0m\033[?7h");
      err.flush();
    }
  }

  void clear() {
    if (terminal) {
      err.print("\r\033[K");
      err.flush();
    }
  }
}
