package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;

/** Reads configuration files and resolves the paths in them. */
final class ConfigFiles {
  private static final long MAX_BYTES = 4L << 20;

  private ConfigFiles() {}

  /** Reads a UTF-8 file, without its byte order mark. */
  static String read(Path file) throws IOException {
    if (Files.isRegularFile(file) && Files.size(file) > MAX_BYTES) {
      throw new InvalidArgumentException(
          file + " is larger than 4 MiB, the limit for a configuration file: check the path");
    }
    try {
      String text = Files.readString(file).replaceAll("\r\n?", "\n");
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      throw new InvalidArgumentException(
          file + " is not valid UTF-8: convert it, or check the path", e);
    }
  }

  /** Resolves {@code name} against the directory that contains {@code file}. */
  static Path resolveSibling(Path file, String name) {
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
