package io.holdfast.cli.demo;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import org.jspecify.annotations.Nullable;

/**
 * One line of a worker's output.
 *
 * @param kind the event
 * @param token the fencing token involved, or null
 */
record WorkerReport(Kind kind, @Nullable FencingToken token) {
  /** The events that a worker reports. */
  enum Kind {
    /** The mutex was granted. */
    GRANTED,
    /** The round's write was accepted by the resource. */
    COUNTED,
    /** The resource rejected the write because a later holder had already written. */
    FENCED,
    /** The write was skipped because the lock was lost. */
    LOST,
    /** The worker hangs deliberately while holding the mutex. */
    HANGING
  }

  static String granted(FencingToken token) {
    return Kind.GRANTED + " " + token;
  }

  static String counted(FencingToken token) {
    return Kind.COUNTED + " " + token;
  }

  static String fenced(FencingToken token) {
    return Kind.FENCED + " " + token;
  }

  static String lost() {
    return Kind.LOST.name();
  }

  static String hanging() {
    return Kind.HANGING.name();
  }

  /** Parses a line, or returns null if it is not a report. */
  static @Nullable WorkerReport parse(String line) {
    int blank = line.indexOf(' ');
    try {
      return blank < 0
          ? new WorkerReport(Kind.valueOf(line), null)
          : new WorkerReport(
              Kind.valueOf(line.substring(0, blank)),
              FencingToken.parse(line.substring(blank + 1)));
    } catch (IllegalArgumentException | InvalidArgumentException notAReport) {
      return null;
    }
  }
}
