package io.holdfast.cli;

import org.jspecify.annotations.NullMarked;

/** Gives the tests of other packages access to {@link Holdfast#run}. */
@NullMarked
public final class InProcessCli {
  private InProcessCli() {}

  /** Runs a command in this JVM, and returns its exit code. */
  public static int run(String... arguments) {
    return Holdfast.run(arguments);
  }
}
