package io.holdfast.config.internal.view;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;

/** Replaces a file so that it survives a power failure, and only its owner can read it. */
public final class DurableFile {
  private DurableFile() {}

  /** Writes the file atomically, and creates missing directories. */
  public static void replace(Path file, byte[] data, Instant modified) throws IOException {
    Path folder = file.toAbsolutePath().resolveSibling("");
    create(folder);
    // Temporary files are created with owner-only permissions.
    Path draft = Files.createTempFile(folder, file.getFileName() + ".", ".tmp");
    try {
      Files.write(draft, data);
      Files.setLastModifiedTime(draft, FileTime.from(modified));
      try (var channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } finally {
      Files.deleteIfExists(draft);
    }
    sync(folder);
  }

  private static void create(Path folder) throws IOException {
    Path parent = folder.getParent();
    if (parent != null && !Files.isDirectory(folder)) {
      create(parent);
      Files.createDirectories(folder);
      sync(parent);
    }
  }

  private static void sync(Path folder) throws IOException {
    // Windows cannot open a directory.
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")
        && Files.isReadable(folder)) {
      try (var directory = FileChannel.open(folder, StandardOpenOption.READ)) {
        directory.force(true);
      }
    }
  }
}
