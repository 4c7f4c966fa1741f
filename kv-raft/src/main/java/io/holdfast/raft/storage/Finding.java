package io.holdfast.raft.storage;

import java.nio.file.Path;

/**
 * A problem found by an {@link Examination}.
 *
 * @param file the affected file or directory
 * @param offset the byte offset, or 0 for the whole file
 * @param what a description of the problem
 */
public record Finding(Severity severity, Path file, long offset, String what) {
  /** The severity of a finding. */
  public enum Severity {
    /** No acknowledged data is affected, and the next start repairs it. */
    HARMLESS,
    /** The data is intact, but this release cannot open it. */
    REFUSED,
    /** Data is corrupt or missing, so the server will not start. */
    DAMAGE
  }

  static Finding harmless(Path file, long offset, String what) {
    return new Finding(Severity.HARMLESS, file, offset, what);
  }

  static Finding refused(Path file, String what) {
    return new Finding(Severity.REFUSED, file, 0, what);
  }

  static Finding damage(Path file, long offset, String what) {
    return new Finding(Severity.DAMAGE, file, offset, what);
  }

  static Finding damage(DamagedFileException found) {
    return damage(found.file(), found.offset(), found.found());
  }
}
