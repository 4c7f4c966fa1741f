package io.holdfast.schedule;

/** The task that a {@link Job} runs. */
@FunctionalInterface
public interface Work {
  /**
   * Performs one run on a scheduler thread, and may block. Runs of one job never overlap within a
   * process. Send {@link Run#token} with every write. Stop promptly when interrupted: the process
   * has lost leadership or is closing, or the run has exceeded its {@linkplain Job#timeLimit time
   * limit}.
   *
   * @param run the current run
   * @throws Exception to record the run as failed, which {@link Job#retrying} repeats; later ticks
   *     still run
   */
  void run(Run run) throws Exception;
}
