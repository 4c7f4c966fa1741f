package io.holdfast.cli.bench.load;

/** The operation that one caller repeats. Not thread-safe. */
interface Operation {
  /**
   * Runs the operation once and waits for the reply.
   *
   * @return the number of rejected attempts before it succeeded
   */
  int run() throws Exception;

  /** Undoes a successful {@link #run}. This is not timed. */
  default void undo() throws Exception {}
}
