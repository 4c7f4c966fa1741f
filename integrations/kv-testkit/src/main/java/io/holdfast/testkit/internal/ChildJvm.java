package io.holdfast.testkit.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the command of a JVM with the test's own JDK and class path. */
public final class ChildJvm {
  private final List<String> options;
  private final String classPath;

  private ChildJvm(List<String> options, String classPath) {
    this.options = options;
    this.classPath = classPath;
  }

  /** Returns a JVM with only these options. */
  public static ChildJvm with(String... options) {
    return new ChildJvm(List.of(options), System.getProperty("java.class.path"));
  }

  /** Returns a JVM with these options that saves CPU: it has the serial collector and no C2. */
  public static ChildJvm small(String... options) {
    var all = new ArrayList<>(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    all.addAll(List.of(options));
    return with(all.toArray(String[]::new));
  }

  /** Returns a copy with another class path. */
  public ChildJvm classPath(String path) {
    return new ChildJvm(options, path);
  }

  /** Returns a process that has not been started. Its command is a mutable list. */
  public ProcessBuilder process(Class<?> main, String... arguments) {
    return process(main.getName(), arguments);
  }

  /** Like {@link #process(Class, String...)}, for a class that the test has not loaded. */
  public ProcessBuilder process(String main, String... arguments) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, main));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }
}
