package io.holdfast.cli.cluster.init;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes files with secrets, and syncs them. */
final class PrivateFiles {
  private PrivateFiles() {}

  /** Creates a file, and any missing directories, that only their owner can read. */
  static void create(Path file, String text) throws IOException {
    Path parent = file.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      Files.createDirectories(parent, mode(file, "rwx------"));
    }
    Files.createFile(file, mode(file, "rw-------"));
    Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  /**
   * Creates or replaces a file in one step. It keeps its owner and permissions, so that a server
   * can still read what root has changed.
   */
  static void replace(Path link, String text) throws IOException {
    boolean exists = Files.exists(link);
    Path file = exists ? link.toRealPath() : link;
    Path draft = draftOf(file);
    Files.deleteIfExists(draft);
    create(draft, text);
    if (exists && isPosix(file)) {
      var before = Files.readAttributes(file, PosixFileAttributes.class);
      var view = Files.getFileAttributeView(draft, PosixFileAttributeView.class);
      var now = view.readAttributes();
      if (!now.owner().equals(before.owner())) {
        view.setOwner(before.owner());
      }
      if (!now.group().equals(before.group())) {
        view.setGroup(before.group());
      }
      view.setPermissions(before.permissions());
    }
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    syncDirectoryOf(file);
  }

  /** Deletes a file, if it exists, so that it cannot return after a power failure. */
  static void delete(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      syncDirectoryOf(file);
    }
  }

  private static void syncDirectoryOf(Path file) throws IOException {
    if (isPosix(file)) {
      try (var directory = FileChannel.open(file.toAbsolutePath().resolveSibling("."))) {
        directory.force(true);
      }
    }
  }

  /** Returns the name of a temporary file beside {@code file}. */
  static Path draftOf(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".draft");
  }

  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] mode(Path file, String permissions) {
    return isPosix(file)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
