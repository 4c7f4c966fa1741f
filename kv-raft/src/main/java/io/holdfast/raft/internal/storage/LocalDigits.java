package io.holdfast.raft.internal.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Up to release 0.7.0, the numbers in file names had the digits of the default locale. */
public final class LocalDigits {
  /** Orders names by their numbers, whatever the digits. */
  public static final Comparator<String> ORDER = Comparator.comparing(LocalDigits::toAscii);

  private static final Predicate<String> PLAIN = Pattern.compile("[\\w.-]+").asMatchPredicate();

  private LocalDigits() {}

  /** Returns whether a file has this name, in any digits. */
  public static boolean hasName(Path file, String name) {
    return toAscii(String.valueOf(file.getFileName())).equals(name);
  }

  /** Gives the selected files ASCII digits. The caller must sync the directory. */
  public static void rename(Disk disk, Path folder, Predicate<String> selected) throws IOException {
    if (disk.list(folder).stream().filter(selected).allMatch(PLAIN)) {
      return;
    }
    try (var files = Files.list(folder)) {
      for (Path file : files.toList()) {
        // Only the URI has the name's bytes if the locale's encoding cannot decode them.
        String path = file.toUri().getPath();
        String name = toAscii(path.substring(path.lastIndexOf('/') + 1));
        if (selected.and(PLAIN).test(name) && !disk.exists(folder.resolve(name))) {
          disk.rename(file, folder.resolve(name));
        }
      }
    }
  }

  private static String toAscii(String name) {
    var ascii = new StringBuilder();
    name.chars()
        .forEach(
            c -> ascii.append((char) (Character.isDigit(c) ? '0' + Character.digit(c, 10) : c)));
    return ascii.toString();
  }
}
