package io.holdfast.samples;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/** Runs the sample that {@code -Dsample} names. */
public final class Launcher {
  private Launcher() {}

  /** Takes the sample's name, followed by its arguments. */
  public static void main(String[] args) throws Throwable {
    Class<?> sample;
    try {
      sample = Class.forName("io.holdfast.samples." + args[0] + "Sample");
    } catch (ClassNotFoundException e) {
      System.err.println("there is no sample '" + args[0] + "': docs/guide/samples.md lists them");
      System.exit(2);
      return;
    }
    try {
      sample
          .getMethod("main", String[].class)
          .invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
