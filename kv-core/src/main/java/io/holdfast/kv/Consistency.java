package io.holdfast.kv;

/** The consistency level of a read. */
public sealed interface Consistency {
  /** Observes every write acknowledged to any client before the read began. This is the default. */
  Consistency LINEARIZABLE = new Linearizable();

  /** Reads local state without contacting other nodes. The result may be arbitrarily stale. */
  Consistency LOCAL = new Local();

  /**
   * Requires a minimum bucket revision. The read fails with {@link UnavailableException} if that
   * revision is not reached in time.
   *
   * @param revision the minimum revision
   * @return the consistency level
   */
  static Consistency atLeast(long revision) {
    return new AtLeast(revision);
  }

  /** See {@link #LINEARIZABLE}. */
  record Linearizable() implements Consistency {}

  /** See {@link #LOCAL}. */
  record Local() implements Consistency {}

  /** See {@link #atLeast}. */
  record AtLeast(long revision) implements Consistency {}
}
