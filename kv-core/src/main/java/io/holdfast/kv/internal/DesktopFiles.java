package io.holdfast.kv.internal;

import java.util.Locale;
import java.util.Set;

/** Recognizes the files that desktop systems leave in any directory that a user opens. */
public final class DesktopFiles {
  private static final Set<String> NAMES =
      Set.of(
          ".ds_store",
          ".localized",
          ".fseventsd",
          ".spotlight-v100",
          ".trashes",
          "thumbs.db",
          "desktop.ini",
          "$recycle.bin",
          "system volume information",
          ".directory");

  private DesktopFiles() {}

  public static boolean matches(String name) {
    // macOS keeps the attributes of NAME in ._NAME on foreign file systems.
    return name.startsWith("._") || NAMES.contains(name.toLowerCase(Locale.ROOT));
  }
}
