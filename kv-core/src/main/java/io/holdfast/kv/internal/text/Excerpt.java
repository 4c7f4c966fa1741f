package io.holdfast.kv.internal.text;

/** Shortens text of any length for a message. */
public final class Excerpt {
  private static final int MAX_QUOTED = 120;
  private static final int MAX_MESSAGE = 1000;

  private Excerpt() {}

  /** Returns at most a line of an input that a message quotes. */
  public static String of(String input) {
    return of(input, MAX_QUOTED);
  }

  /** Returns the first {@code max} characters, and marks any omission. */
  public static String of(String input, int max) {
    return input.length() <= max ? input : input.substring(0, boundary(input, max)) + "…";
  }

  /** Cuts the middle out of a message that quotes too much, so that its remedy remains. */
  public static String ofMessage(String message) {
    return message.length() <= MAX_MESSAGE
        ? message
        : of(message) + message.substring(boundary(message, message.length() - 2 * MAX_QUOTED));
  }

  private static int boundary(String text, int index) {
    return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
  }
}
