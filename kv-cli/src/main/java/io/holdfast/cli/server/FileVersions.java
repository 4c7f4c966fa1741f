package io.holdfast.cli.server;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The contents of some small files at one time. Modification times would not do, because copies can
 * preserve them.
 */
record FileVersions(Map<Path, Bytes> contents) {

  /** Reads the files. One that is unreadable counts as empty. */
  static FileVersions of(Collection<Path> files) {
    var contents = new HashMap<Path, Bytes>();
    files.forEach(file -> contents.put(file, read(file)));
    return new FileVersions(Map.copyOf(contents));
  }

  private static Bytes read(Path file) {
    try {
      return Bytes.wrap(SecretFiles.bytes(file));
    } catch (IOException | InvalidArgumentException e) {
      return Bytes.wrap(new byte[0]);
    }
  }

  /** Hides the contents, which include keys. */
  @Override
  public String toString() {
    return "FileVersions" + contents.keySet();
  }
}
