package io.holdfast.cli.support;

/**
 * Escapes untrusted text for terminals. Characters that could move the cursor, set the title or
 * change the text direction are shown as escapes such as {@code \\u001b}.
 */
public final class TerminalText {
  private TerminalText() {}

  /** Returns whether standard output is a terminal, as detected by the launcher script. */
  public static boolean isShown() {
    return System.getenv("HOLDFAST_TERMINAL") != null;
  }

  /** Escapes {@code text} as one line on a terminal, and returns it unchanged otherwise. */
  public static String shown(String text) {
    return isShown() ? line(text) : text;
  }

  /** Escapes all control characters, including line breaks. */
  public static String line(String text) {
    return escaped(text, false);
  }

  /** Escapes control characters except newlines and tabs. */
  public static String lines(String text) {
    return escaped(text, true);
  }

  private static String escaped(String text, boolean layout) {
    var shown = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if ((layout && (next == '\n' || next == '\t')) || isHarmless(next)) {
        shown.append(next);
      } else {
        shown.append(
            switch (next) {
              case '\n' -> "\\n";
              case '\r' -> "\\r";
              case '\t' -> "\\t";
              default -> String.format("\\u%04x", (int) next);
            });
      }
    }
    return shown.toString();
  }

  /** Returns false for control characters and bidirectional formatting characters. */
  private static boolean isHarmless(char character) {
    return !Character.isISOControl(character)
        && !(character >= '\u202a' && character <= '\u202e')
        && !(character >= '\u2066' && character <= '\u2069');
  }
}
