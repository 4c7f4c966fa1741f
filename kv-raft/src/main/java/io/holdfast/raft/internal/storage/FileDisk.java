package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.DesktopFiles;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/** {@link Disk} over {@link FileChannel}. Stateless. */
final class FileDisk implements Disk {
  static final FileDisk INSTANCE = new FileDisk();

  private FileDisk() {}

  @Override
  public DiskFile create(Path file) throws IOException {
    FileChannel created;
    try {
      created =
          FileChannel.open(
              file,
              Set.of(
                  StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
              ownerOnly(file, "rw-------"));
    } catch (IOException e) {
      throw translate(file, e);
    }
    try {
      return new ChannelFile(file, created);
    } catch (IOException e) {
      // The caller may retry once there is a second descriptor.
      delete(file);
      throw e;
    }
  }

  @Override
  public DiskFile open(Path file) throws IOException {
    return new ChannelFile(
        file, FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public List<String> list(Path folder) throws IOException {
    try (var entries = Files.list(folder)) {
      return entries
          .map(Path::getFileName)
          .map(Path::toString)
          .filter(name -> !DesktopFiles.matches(name))
          .sorted(LocalDigits.ORDER)
          .toList();
    }
  }

  /** Also syncs the parent directory, if it is readable. */
  @Override
  public void createFolder(Path folder) throws IOException {
    var parent = folder.toAbsolutePath().getParent();
    if (!Files.isDirectory(folder)) {
      if (parent != null) {
        createFolder(parent);
      }
      try {
        Files.createDirectory(folder, ownerOnly(folder, "rwx------"));
      } catch (FileAlreadyExistsException e) {
        // Servers that start together may share a parent.
        if (!Files.isDirectory(folder)) {
          throw e;
        }
      }
    }
    if (parent != null && Files.isReadable(parent)) {
      syncFolder(parent);
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw translate(to, e);
    }
  }

  @Override
  public void delete(Path file) throws IOException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw translate(file, e);
    }
  }

  /** Any change of a directory can need space, on a copy-on-write file system even a deletion. */
  private static IOException translate(Path file, IOException failure) {
    return Shortage.ofSpace(failure)
        ? new NoSpaceException(ServerMessages.NO_SPACE + " left for " + file, failure)
        : failure;
  }

  @Override
  public void syncFolder(Path folder) throws IOException {
    if (!isPosix(folder)) {
      return; // Java cannot open a directory on Windows.
    }
    ChannelFile.withoutInterrupt(() -> {
      try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
        channel.force(true);
      }
    });
  }

  @Override
  public long usableBytes(Path folder) {
    var file = folder.toFile();
    // A total size of 0 means that the file system does not report space.
    long usable = file.getUsableSpace();
    return usable == 0 && file.getTotalSpace() == 0 ? Long.MAX_VALUE : usable;
  }

  /** Opens a file for writing, creating it with owner-only permissions if missing. */
  static FileChannel openOrCreate(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        ownerOnly(file, "rw-------"));
  }

  private static FileAttribute<?>[] ownerOnly(Path path, String permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
