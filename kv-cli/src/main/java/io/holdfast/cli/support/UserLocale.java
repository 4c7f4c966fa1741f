package io.holdfast.cli.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The user's locale, by which the JVM decodes arguments. The launcher replaces C by C.UTF-8. */
public final class UserLocale {
  private static final char REPLACEMENT = 0xFFFD;

  private UserLocale() {}

  /** Undoes the launcher's change in a copy of this process's environment. */
  public static void restore(Map<String, String> environment) {
    String before = System.getProperty("holdfast.replaced", "");
    if (before.equals("LC_ALL")) {
      environment.remove("LC_ALL");
    } else if (before.startsWith("LC_ALL=")) {
      environment.put("LC_ALL", before.substring("LC_ALL=".length()));
    }
  }

  /** Describes the first of this process's arguments that the JVM could not decode. */
  public static Optional<String> undecodable(String[] args) {
    String charset = System.getProperty("sun.jnu.encoding", "");
    for (int i = 0; i < args.length; i++) {
      if (args[i].indexOf(REPLACEMENT) >= 0 && !(charset.equals("UTF-8") && typedAsUtf8())) {
        return Optional.of(
            "argument %s is not valid %s, the encoding of the locale '%s': %sset LC_ALL to an installed locale with its encoding (see 'locale -a')"
                .formatted(
                    i + 1,
                    charset,
                    name(),
                    charset.equals("UTF-8")
                        ? "if it was cut inside a character, correct it; otherwise "
                        : ""));
      }
    }
    return Optional.empty();
  }

  /** Tells a replacement character that the user typed from one that the decoder inserted. */
  private static boolean typedAsUtf8() {
    try {
      return Utf8.isValid(Files.readAllBytes(Path.of("/proc/self/cmdline")));
    } catch (IOException noProc) {
      return false;
    }
  }

  private static String name() {
    for (String variable : new String[] {"LC_ALL", "LC_CTYPE", "LANG"}) {
      String value = System.getenv(variable);
      if (value != null && !value.isEmpty()) {
        return value;
      }
    }
    return "C";
  }
}
