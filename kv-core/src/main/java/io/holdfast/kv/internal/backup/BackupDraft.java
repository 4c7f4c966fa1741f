package io.holdfast.kv.internal.backup;

import io.holdfast.kv.AlreadyExistsException;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A backup file being written. It gets its name only once it is complete, verified and synced, and
 * only its owner can read it. Not thread-safe.
 */
public final class BackupDraft implements Closeable {
  private final Path file;
  private final Path folder;
  private final Path temporary;
  private final FileChannel channel;

  /** Starts a backup to {@code file}, which must not exist. */
  public BackupDraft(Path file) throws IOException {
    if (Files.exists(file)) {
      throw new AlreadyExistsException(
          "cannot write backup " + file + ": it already exists; choose another name");
    }
    this.file = file;
    this.folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (!Files.isDirectory(folder)) {
      throw new NoSuchFileException(folder.toString());
    }
    this.temporary = Files.createTempFile(folder, file.getFileName() + ".", ".partial");
    this.channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
  }

  /** Returns an unbuffered stream, which the caller must not close. */
  public OutputStream sink() {
    return Channels.newOutputStream(channel);
  }

  /** Publishes the file and returns its size. */
  public long commit() throws IOException {
    channel.force(true);
    channel.close();
    try (var written = new BackupInput(temporary, bytes -> {})) {
      written.verify();
    }
    Files.move(temporary, file);
    // Windows cannot open a directory.
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")
        && Files.isReadable(folder)) {
      try (var directory = FileChannel.open(folder, StandardOpenOption.READ)) {
        directory.force(true);
      }
    }
    return Files.size(file);
  }

  /** Deletes the file unless it was committed. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(temporary);
  }
}
