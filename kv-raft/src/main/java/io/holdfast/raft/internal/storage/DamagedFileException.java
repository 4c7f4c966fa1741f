package io.holdfast.raft.internal.storage;

import io.holdfast.kv.DamagedException;
import java.nio.file.Path;

/** Thrown when a stored file is corrupt or missing. None of its data is served (guarantee G12). */
public final class DamagedFileException extends DamagedException {
  private static final long serialVersionUID = 1;
  private static final String REMEDY =
      "; nothing was changed: set the data directory aside. Replace a cluster node "
          + "with 'cluster heal', never from a backup. Restore a standalone store from a "
          + "backup with 'holdfast restore', or start with an empty one and lose its data";

  private final String file;
  private final long offset;
  private final String found;

  /**
   * Creates an exception.
   *
   * @param file the affected file
   * @param offset the byte offset, or 0 for the whole file
   * @param found a description of the corruption
   */
  public DamagedFileException(Path file, long offset, String found) {
    super("damaged file " + file + " at offset " + offset + ": " + found + REMEDY);
    this.file = file.toString();
    this.offset = offset;
    this.found = found;
  }

  /** Creates an exception with an underlying cause. */
  public DamagedFileException(Path file, long offset, String found, Throwable cause) {
    super("damaged file " + file + " at offset " + offset + ": " + found + REMEDY, cause);
    this.file = file.toString();
    this.offset = offset;
    this.found = found;
  }

  /** Returns the affected file. */
  public Path file() {
    return Path.of(file);
  }

  /** Returns the byte offset of the corruption. */
  public long offset() {
    return offset;
  }

  /** Returns the description of the corruption, without the file name or remedy. */
  public String found() {
    return found;
  }
}
