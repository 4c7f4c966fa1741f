package io.holdfast.cli.server;

import io.holdfast.kv.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The contents of some small files at one time. Modification times would not do, because copies can
 * preserve them.
 */
record FileVersions(Map<Path, Bytes> contents) {
  private static final int MAX_BYTES = 4 << 20;

  /** Reads the files. One that is unreadable counts as empty. */
  static FileVersions of(Collection<Path> files) {
    var contents = new HashMap<Path, Bytes>();
    files.forEach(file -> contents.put(file, read(file)));
    return new FileVersions(Map.copyOf(contents));
  }

  private static Bytes read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Bytes.wrap(in.readNBytes(MAX_BYTES));
    } catch (IOException e) {
      return Bytes.wrap(new byte[0]);
    }
  }

  /** Hides the contents, which include keys. */
  @Override
  public String toString() {
    return "FileVersions" + contents.keySet();
  }
}
