package io.holdfast.simulation.history;

import org.jspecify.annotations.Nullable;

/**
 * One call on one key, as its client saw it. Written values are unique, so a read identifies its
 * write.
 *
 * @param client the caller, whose calls on one key never overlap
 * @param kind the operation
 * @param value the value written or read; null for a delete or an absent key
 * @param expected the value that an update replaces, otherwise null
 * @param outcome the result that the client saw
 * @param revision the revision written or read, or 0 if unknown
 * @param began the start time in nanoseconds, on a shared monotonic clock
 * @param ended the reply time, or {@link Long#MAX_VALUE} if there was no reply
 */
public record Op(
    String client,
    Kind kind,
    String key,
    @Nullable String value,
    @Nullable String expected,
    Outcome outcome,
    long revision,
    long began,
    long ended) {
  /** The type of operation. */
  public enum Kind {
    /** Reads the newest value. */
    GET,
    /** Writes unconditionally. */
    PUT,
    /** Writes if the key is absent. */
    CREATE,
    /** Writes if the key has the value {@link Op#expected}. */
    UPDATE,
    /** Deletes unconditionally. */
    DELETE
  }

  /** The result that a client sees. */
  public enum Outcome {
    /** The operation took effect exactly once. */
    OK,
    /** The operation did not and will not take effect. */
    FAIL,
    /** The operation may have taken effect, or may do so later. */
    UNKNOWN
  }

  boolean reads() {
    return kind == Kind.GET;
  }

  @Override
  public String toString() {
    return "%s %s %s%s %s%s [%d, %s]"
        .formatted(
            client,
            kind,
            key,
            expected == null ? "" : " " + expected + " ->",
            value,
            outcome == Outcome.OK ? " @" + revision : " " + outcome,
            began,
            ended == Long.MAX_VALUE ? "never" : "" + ended);
  }
}
