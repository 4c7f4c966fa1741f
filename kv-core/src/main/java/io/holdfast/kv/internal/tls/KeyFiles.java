package io.holdfast.kv.internal.tls;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.function.Supplier;

/**
 * Caches keys and certificates and reloads them when their files change. The previous value is kept
 * while the files are invalid, for example midway through a renewal. Thread-safe.
 *
 * @param <T> the immutable parsed value
 */
public final class KeyFiles<T> {
  private static final Log log = Log.of(KeyFiles.class);
  private static final FileTime MISSING = FileTime.fromMillis(0);

  private final List<Path> files;
  private final Supplier<T> reader;
  private volatile Content<T> content;

  /** The modification times at the last failure. Guarded by this object. */
  private List<FileTime> refused = List.of();

  /** A parsed value and the modification times of its files. */
  private record Content<T>(T value, List<FileTime> written) {}

  /**
   * Loads the files, blocking on I/O.
   *
   * @param reader parses {@code files}
   * @throws InvalidArgumentException if the reader rejects the files
   */
  public KeyFiles(List<Path> files, Supplier<T> reader) {
    this.files = List.copyOf(files);
    this.reader = reader;
    // Take the timestamps first, so that a concurrent change triggers a reload.
    List<FileTime> written = written();
    this.content = new Content<>(reader.get(), written);
  }

  /** Returns the latest valid value, blocking to reload it if the files have changed. */
  public T newest() {
    Content<T> now = content;
    return now.written().equals(written()) ? now.value() : reload();
  }

  private synchronized T reload() {
    List<FileTime> written = written();
    if (written.equals(content.written())) {
      return content.value();
    }
    try {
      content = new Content<>(reader.get(), written);
      log.info("Reloaded changed TLS files: {}", files);
    } catch (InvalidArgumentException e) {
      // The next call tries again, because correcting the permissions changes no timestamp.
      if (!written.equals(refused)) {
        log.warn(
            "Could not reload TLS files; keeping the previous keys and certificates: {}",
            e.getMessage());
      }
      refused = written;
    }
    return content.value();
  }

  private List<FileTime> written() {
    return files.stream().map(KeyFiles::written).toList();
  }

  private static FileTime written(Path file) {
    try {
      return Files.getLastModifiedTime(file);
    } catch (IOException e) {
      return MISSING;
    }
  }
}
