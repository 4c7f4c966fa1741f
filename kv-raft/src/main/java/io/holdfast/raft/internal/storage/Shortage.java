package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Recognizes errors that mean a temporary lack of a resource, and no fault of the disk. Java
 * reports only the C library's message, so a localized one is compared with that of a device that
 * fails in the same way.
 */
public final class Shortage {
  private static final Pattern NO_SPACE =
      Pattern.compile("(?i)no space left|quota exceeded|not enough space on the disk");
  private static final Pattern NO_DESCRIPTORS =
      Pattern.compile("(?i)too many open files|no file descriptors available");

  private Shortage() {}

  /** Returns whether the volume or a quota has no blocks or inodes left. */
  public static boolean ofSpace(IOException failure) {
    String reason = reason(failure);
    if (failure instanceof NoSpaceException || NO_SPACE.matcher(reason).find()) {
      return true;
    }
    try (var full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      full.write(ByteBuffer.allocate(1));
      return false;
    } catch (FileSystemException noDevice) {
      return false;
    } catch (IOException noSpace) {
      return reason.equals(noSpace.getMessage());
    }
  }

  /** Returns whether a file could not be opened for lack of a descriptor. */
  public static boolean ofDescriptors(IOException failure) {
    String reason = reason(failure);
    // A failed sync is a plain IOException, and must never be repeated.
    if (!(failure instanceof FileSystemException) || reason.isEmpty()) {
      return false;
    }
    if (NO_DESCRIPTORS.matcher(reason).find()) {
      return true;
    }
    try {
      FileChannel.open(Path.of("/dev/null")).close();
      return false;
    } catch (IOException e) {
      return reason.equals(reason(e));
    }
  }

  /** Returns whether a shortage, and not a failed sync, is the cause of a storage fault. */
  public static boolean caused(Throwable fault) {
    if (fault.getCause() instanceof StorageFaultException earlier) {
      return caused(earlier);
    }
    return fault.getCause() instanceof IOException cause
        && (cause instanceof NoSpaceException || ofDescriptors(cause));
  }

  /** Returns the remedy for a shortage, or {@code otherwise} for any other failure. */
  public static String remedy(IOException failure, String otherwise) {
    if (ofDescriptors(failure)) {
      return "raise the limit on file descriptors (ulimit -n)";
    }
    return ofSpace(failure) ? "free space or inodes on the volume, or raise its quota" : otherwise;
  }

  /** Returns the exception for an unreadable file, which a shortage does not make a damaged one. */
  public static HoldfastException unreadable(Path file, IOException failure) {
    return ofDescriptors(failure)
        ? new StorageFaultException(
            "cannot open %s: %s; %s".formatted(file, reason(failure), remedy(failure, "")), failure)
        : new DamagedFileException(file, 0, "cannot be read: " + failure, failure);
  }

  private static String reason(IOException failure) {
    return Objects.requireNonNullElse(
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage(),
        "");
  }
}
