package io.holdfast.raft.internal.storage;

import io.holdfast.kv.internal.PinnedPath;
import io.holdfast.kv.internal.logging.Log;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a data directory, across and within processes. The operating system releases
 * it after a crash. Thread-safe.
 *
 * <p>Closing any channel to a file releases all of the process's locks on it. The holder is
 * therefore recorded in a second file, so that another opener in the same process is rejected
 * before it opens the lock file.
 */
public final class DirectoryLock implements AutoCloseable {
  static final String NAME = "lock";
  static final String HOLDER = "holder";

  private static final Log LOG = Log.of(DirectoryLock.class);

  /**
   * The prefix of a system property that replaces a holder file for which there is no space. Unlike
   * a static field, it is visible to other class loaders.
   */
  private static final String UNWRITTEN = "holdfast.holder.";

  private final Path holder;
  private final FileChannel channel;
  private final FileLock lock;
  private final PinnedPath place;

  private DirectoryLock(Path holder, FileChannel channel, FileLock lock) {
    this.holder = holder;
    this.channel = channel;
    this.lock = lock;
    this.place = PinnedPath.of(holder.resolveSibling(NAME));
  }

  /** Acquires the lock, or throws an exception that names its holder. */
  static synchronized DirectoryLock take(Path root) {
    try {
      var holder = root.toRealPath().resolve(HOLDER);
      var found = read(holder);
      if (found.equals(self())) {
        throw inUse(root, found, null);
      }
      // Keep the channel open: closing it releases the lock.
      var channel = FileDisk.openOrCreate(root.resolve(NAME));
      var lock = tryLock(channel, root);
      if (lock == null) {
        channel.close();
        throw inUse(root, found, null);
      }
      try {
        note(holder);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
      return new DirectoryLock(holder, channel, lock);
    } catch (OverlappingFileLockException e) {
      throw inUse(root, self(), e);
    } catch (IOException e) {
      throw new DirectoryRefusedException(
          "cannot lock the data directory %s: %s; %s"
              .formatted(
                  root,
                  PlainReason.of(e),
                  Shortage.remedy(e, "check that this user may write there")),
          e);
    }
  }

  /**
   * Acquires a shared lock for read-only inspection, if a lock file exists.
   *
   * @throws DirectoryRefusedException if the directory is in use
   */
  public static synchronized Closeable share(Path root) throws IOException {
    var file = root.resolve(NAME);
    var found = Files.exists(root) ? read(root.toRealPath().resolve(HOLDER)) : "";
    if (found.equals(self())) {
      throw inUse(root, found, null);
    }
    if (!Files.exists(file)) {
      return () -> {};
    }
    var channel = FileChannel.open(file, StandardOpenOption.READ);
    boolean shared = false;
    try {
      shared = channel.tryLock(0, Long.MAX_VALUE, true) != null;
    } finally {
      if (!shared) {
        channel.close();
      }
    }
    if (!shared) {
      throw inUse(root, found, null);
    }
    return channel;
  }

  private static String read(Path holder) throws IOException {
    String unwritten = System.getProperty(UNWRITTEN + holder);
    if (unwritten != null) {
      return unwritten;
    }
    // The file is not synced, so it can hold any bytes after a power failure.
    return Files.exists(holder) ? Files.readString(holder, StandardCharsets.ISO_8859_1) : "";
  }

  private static void note(Path holder) throws IOException {
    try (var channel = FileDisk.openOrCreate(holder)) {
      var text = StandardCharsets.UTF_8.encode(self());
      channel.truncate(0);
      while (text.hasRemaining()) {
        channel.write(text);
      }
      System.clearProperty(UNWRITTEN + holder);
    } catch (IOException e) {
      if (!Shortage.ofSpace(e)) {
        throw e;
      }
      // The lock is held all the same, and a full node still serves reads and deletes.
      System.setProperty(UNWRITTEN + holder, self());
      LOG.warn("There is no space to record this process in {}; starting without it", holder);
    }
  }

  /** The file is already open for writing, so a failure is not one of permissions. */
  static @Nullable FileLock tryLock(FileChannel channel, Path root) throws IOException {
    try {
      return channel.tryLock();
    } catch (IOException e) {
      channel.close();
      throw new DirectoryRefusedException(
          "cannot lock the data directory %s: %s; use a file system that supports file locks, such as a local disk"
              .formatted(root, PlainReason.of(e)),
          e);
    }
  }

  private static DirectoryRefusedException inUse(
      Path root, String holder, @Nullable Throwable cause) {
    var message =
        ("the data directory %s is in use by process %s: stop that process, or give this"
                + " node a directory of its own")
            .formatted(root, holder.isEmpty() ? "(unknown)" : holder);
    return cause == null
        ? new DirectoryRefusedException(message)
        : new DirectoryRefusedException(message, cause);
  }

  /**
   * Identifies this process by PID and start time, since PIDs are reused, especially in containers.
   */
  private static String self() {
    var process = ProcessHandle.current();
    return process.pid() + " (started " + process.info().startInstant().orElse(Instant.EPOCH) + ")";
  }

  @Override
  public void close() {
    synchronized (DirectoryLock.class) {
      if (!channel.isOpen()) {
        return;
      }
      System.clearProperty(UNWRITTEN + holder);
      try (channel) {
        // In a directory that has taken this one's place, the file names another process.
        if (!place.isReplaced() || read(holder).equals(self())) {
          Files.deleteIfExists(holder);
        }
        lock.release();
      } catch (IOException e) {
        if (Shortage.ofSpace(e)) {
          System.setProperty(UNWRITTEN + holder, "");
          return;
        }
        LOG.warn("Could not release {}; it will be released when the process exits", holder, e);
      }
    }
  }
}
