package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads small files with keys, certificates or users, which may be pipes. Thread-safe. */
public final class SecretFiles {
  private static final int MAX_BYTES = 4 << 20;

  /** A pipe can be read only once, but files are read again for each check and connection. */
  private static final Map<Path, byte[]> PIPES = new HashMap<>();

  private SecretFiles() {}

  /** Returns a file's current content, or what a pipe delivered when it was first read. */
  public static byte[] bytes(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      return read(file);
    }
    synchronized (PIPES) {
      byte[] content = PIPES.get(file);
      if (content == null) {
        content = read(file);
        PIPES.put(file, content);
      }
      return content.clone();
    }
  }

  /** Returns the {@link #bytes} of a file as {@linkplain TextDecoder#decode text}. */
  public static String text(Path file) throws IOException {
    return TextDecoder.decode(file.toString(), bytes(file));
  }

  private static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(MAX_BYTES + 1);
      if (content.length > MAX_BYTES) {
        throw new InvalidArgumentException(
            file
                + " is larger than 4 MiB, the limit for a configuration or key file: check the path");
      }
      return content;
    }
  }
}
