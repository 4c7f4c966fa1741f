package io.holdfast.raft.internal.storage;

import java.nio.file.Path;
import java.util.function.IntSupplier;

/**
 * Incrementally verifies a file that is in use. It opens the file separately, to detect deletion,
 * truncation or replacement. Not thread-safe.
 */
public interface FileScrub extends AutoCloseable {
  /** The approximate maximum number of bytes verified per step. */
  int CHUNK_BYTES = 256 << 10;

  /**
   * Verifies the next chunk and returns its size, or 0 if finished or the file is obsolete.
   *
   * @throws DamagedFileException on corruption, after notifying the file's owner
   */
  int next();

  @Override
  void close();

  /** Returns a scrub that verifies a small file in one step. */
  static FileScrub atOnce(IntSupplier verification) {
    return new FileScrub() {
      private boolean done;

      @Override
      public int next() {
        if (done) {
          return 0;
        }
        done = true;
        return verification.getAsInt();
      }

      @Override
      public void close() {}
    };
  }

  /** Reports a failed read as corruption. */
  static DamagedFileException unreadable(Path file, long offset, Exception cause) {
    return new DamagedFileException(file, offset, "cannot be read: " + cause, cause);
  }
}
