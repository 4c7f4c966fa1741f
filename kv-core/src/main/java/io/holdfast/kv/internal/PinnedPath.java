package io.holdfast.kv.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** Remembers which file or directory a path leads to. Needs no file descriptor. Immutable. */
public final class PinnedPath {
  /** Never counts as replaced. */
  public static final PinnedPath NONE = new PinnedPath(Path.of(""), null);

  private final Path path;
  private final @Nullable Object key;

  private PinnedPath(Path path, @Nullable Object key) {
    this.path = path;
    this.key = key;
  }

  /** A path that is missing, or whose file system has no file keys, never counts as replaced. */
  public static PinnedPath of(Path path) {
    try {
      return new PinnedPath(path, keyOf(path));
    } catch (IOException unknown) {
      return new PinnedPath(path, null);
    }
  }

  private static @Nullable Object keyOf(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /**
   * Returns whether the path now leads to nothing or to another file. Other errors prove neither.
   */
  public boolean isReplaced() {
    try {
      return key != null && !key.equals(keyOf(path));
    } catch (IOException e) {
      return e instanceof NoSuchFileException;
    }
  }
}
