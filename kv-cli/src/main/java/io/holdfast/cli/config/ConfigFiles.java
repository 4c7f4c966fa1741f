package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import io.holdfast.kv.internal.TextDecoder;
import io.holdfast.kv.internal.text.Excerpt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;

/** Reads configuration files and resolves the paths in them. */
final class ConfigFiles {
  private static final int MAX_PATH_LENGTH = 4096;

  private ConfigFiles() {}

  /** Reads a text file, and ends each line with a line feed. */
  static String read(Path file) throws IOException {
    return TextDecoder.withLineFeeds(SecretFiles.text(file));
  }

  /** Resolves {@code name} against the directory that contains {@code file}. */
  static Path resolveSibling(Path file, String name) {
    if (name.length() > MAX_PATH_LENGTH) {
      throw new InvalidArgumentException(
          "'%s' is not a valid path: it has more than %s characters"
              .formatted(Excerpt.of(name), MAX_PATH_LENGTH));
    }
    Path parent = file.getParent();
    try {
      return parent == null ? Path.of(name) : parent.resolve(name);
    } catch (InvalidPathException e) {
      throw new InvalidArgumentException("'" + name + "' is not a valid path: " + e.getReason(), e);
    }
  }

  /** Returns whether the file is world-readable. */
  static boolean readableByOthers(Path file) {
    var view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    try {
      return view != null
          && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException e) {
      return false;
    }
  }
}
