package io.holdfast.compatibility;

import io.holdfast.cli.Holdfast;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Stream;

/** The outcome of a {@code holdfast} command run in this JVM. Only one may run at a time. */
record CommandResult(int exitCode, String out, String err) {
  /** Splits {@code words} at spaces and appends {@code more} unchanged. */
  static CommandResult of(String words, String... more) throws ReflectiveOperationException {
    String[] arguments =
        Stream.concat(Arrays.stream(words.split(" ")), Arrays.stream(more)).toArray(String[]::new);
    // The public entry point exits the JVM.
    Method run = Holdfast.class.getDeclaredMethod("run", String[].class);
    run.setAccessible(true);
    PrintStream realOut = System.out;
    PrintStream realErr = System.err;
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      int exitCode = (int) run.invoke(null, (Object) arguments);
      return new CommandResult(
          exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } finally {
      System.setOut(realOut);
      System.setErr(realErr);
    }
  }
}
