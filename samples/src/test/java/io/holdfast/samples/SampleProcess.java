package io.holdfast.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.testkit.internal.ChildJvm;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A sample run as its reader runs it: in a process of its own, until it ends by itself. */
final class SampleProcess {
  private SampleProcess() {}

  /** Runs the sample and returns what it printed; it has to end with 0. */
  static String output(Path directory, String sample, String... arguments) throws Exception {
    var all = Stream.concat(Stream.of(sample), Stream.of(arguments)).toArray(String[]::new);
    return run(directory, "", Launcher.class.getName(), all);
  }

  /** Runs a program that was compiled to {@code classes}, in {@code directory}. */
  static String outputOf(Path directory, Path classes, String program, String... arguments)
      throws Exception {
    return run(directory, classes.toAbsolutePath() + File.pathSeparator, program, arguments);
  }

  private static String run(Path directory, String classes, String program, String... arguments)
      throws Exception {
    Path output = directory.resolve("output");
    var process =
        ChildJvm.small("-Xmx256m")
            .classPath(classes + System.getProperty("java.class.path"))
            .process(program, arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(90, TimeUnit.SECONDS);
      String printed = Files.readString(output);
      assertTrue(ended, () -> program + " has not ended by itself within 90 s:\n" + printed);
      assertEquals(0, process.exitValue(), printed);
      return printed;
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
