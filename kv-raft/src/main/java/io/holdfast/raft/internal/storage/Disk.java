package io.holdfast.raft.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A thread-safe file system abstraction. Data is durable only after {@link DiskFile#sync}, and file
 * names only after {@link #syncFolder}.
 */
public interface Disk {
  /**
   * Returns the real file system. Where supported, it creates files with mode 0600 and directories
   * with 0700.
   */
  static Disk real() {
    return FileDisk.INSTANCE;
  }

  /** Creates and opens a file, which must not already exist. */
  DiskFile create(Path file) throws IOException;

  /** Opens a file that must exist, for reading and writing. */
  DiskFile open(Path file) throws IOException;

  /** Returns whether a file or directory exists. */
  boolean exists(Path path) throws IOException;

  /** Returns the sorted names of a directory's entries. */
  List<String> list(Path folder) throws IOException;

  /** Creates a directory and any missing parents. */
  void createFolder(Path folder) throws IOException;

  /** Renames a file atomically, replacing any existing target. */
  void rename(Path from, Path to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(Path file) throws IOException;

  /** Makes earlier creations, renames and deletions in a directory durable. */
  void syncFolder(Path folder) throws IOException;

  /** Returns the available space in bytes, or {@link Long#MAX_VALUE} if unknown. */
  long usableBytes(Path folder);

  /** An open file that supports one writer and concurrent readers. */
  interface DiskFile extends Closeable {
    /** Returns the size in bytes. */
    long size() throws IOException;

    /**
     * Fills the buffer from the given position.
     *
     * @throws java.io.EOFException if the file is too short
     */
    void read(ByteBuffer into, long position) throws IOException;

    /**
     * Writes the whole buffer at a position.
     *
     * @throws NoSpaceException when the file would have to grow and cannot
     */
    void write(ByteBuffer from, long position) throws IOException;

    /** Makes everything written so far durable (fdatasync). */
    void sync() throws IOException;
  }

  /** Thrown when the file system is out of space. */
  final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * Creates an exception with a cause.
     *
     * @param message the detail message
     * @param cause the underlying failure
     */
    public NoSpaceException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
