package io.holdfast.raft.internal.storage;

import java.nio.file.Path;

/**
 * A problem found by an {@code Examination}.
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

  /** Returns a finding that the next start repairs. */
  public static Finding harmless(Path file, long offset, String what) {
    return new Finding(Severity.HARMLESS, file, offset, what);
  }

  /** Returns a finding for a file that this release cannot open. */
  public static Finding refused(Path file, String what) {
    return new Finding(Severity.REFUSED, file, 0, what);
  }

  /** Returns a finding for corrupt or missing data. */
  public static Finding damage(Path file, long offset, String what) {
    return new Finding(Severity.DAMAGE, file, offset, what);
  }

  /** Returns a finding that describes the exception. */
  public static Finding damage(DamagedFileException found) {
    return damage(found.file(), found.offset(), found.found());
  }
}
