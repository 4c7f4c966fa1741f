package io.holdfast.raft.internal.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/**
 * A view of the real file system that fails a chosen system call as the JDK reports it, beneath
 * {@link FileDisk}. Thread-safe.
 */
public final class FailingFiles extends ForwardingFileSystem {
  /** An error, and the calls that can return it. */
  public enum Lack {
    SPACE("No space left on device", "space", "create", "mkdir", "write", "rename", "delete"),
    QUOTA("Disk quota exceeded", "space", "create", "mkdir", "write", "rename", "delete"),
    INODES("No space left on device", "space", "create", "mkdir"),
    DESCRIPTORS("Too many open files", "descriptors", "create", "open"),
    SYNC("No space left on device", "space", "sync");

    /** The word that an error message must contain. */
    public final String resource;

    private final String reason;
    private final String calls;

    Lack(String reason, String resource, String... calls) {
      this.reason = reason;
      this.resource = resource;
      this.calls = String.join(" ", calls);
    }
  }

  private Lack lack;
  private int untilFailure;
  private int maxFailures;
  private int failures;
  private String first = "nothing";

  /** Fails the nth call that can have this error, and the following ones, {@code times} in all. */
  public synchronized void fail(Lack error, int nth, int times) {
    lack = error;
    untilFailure = nth;
    maxFailures = times;
    failures = 0;
  }

  public synchronized void heal() {
    lack = null;
  }

  public synchronized int failures() {
    return failures;
  }

  @Override
  synchronized void before(String call, Path file) throws IOException {
    if (lack == null
        || !lack.calls.contains(call)
        || --untilFailure > 0
        || failures == maxFailures) {
      return;
    }
    if (failures++ == 0) {
      first = lack + " at the " + call + " of " + file;
    }
    throw call.equals("write") || call.equals("sync")
        ? new IOException(lack.reason)
        : new FileSystemException(file.toString(), null, lack.reason);
  }

  @Override
  public synchronized String toString() {
    return first;
  }
}
