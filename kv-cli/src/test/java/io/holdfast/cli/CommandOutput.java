package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;

/** Runs a command in this process. */
public final class CommandOutput {
  private CommandOutput() {}

  /** Checks the exit code, and returns standard output and error together. */
  public static String of(int expected, String line) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    System.setErr(System.out);
    try {
      int code = Holdfast.run(line.split(" ", -1));
      assertEquals(expected, code, () -> line + ": " + output.toString(UTF_8));
      return output.toString(UTF_8);
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }
}
