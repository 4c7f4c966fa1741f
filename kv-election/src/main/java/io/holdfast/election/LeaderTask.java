package io.holdfast.election;

import java.util.concurrent.CountDownLatch;

/** A task that runs only while leading; see {@link Election#runWhileLeader}. */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Runs for one term. The thread is interrupted when the term ends, and the candidate does not
   * campaign again until this method returns.
   *
   * @param term the current term; fence writes with its {@link Leadership#epoch}
   * @throws Exception if the task fails; {@link RunPolicy#whenFailed} decides what happens next
   */
  void run(Leadership term) throws Exception;

  /**
   * Returns a task that starts a component in each term and closes it when the term ends. It
   * occupies a thread meanwhile.
   *
   * @param component the component to start
   * @return the task
   */
  static LeaderTask component(Component component) {
    return term -> {
      AutoCloseable running = component.start(term);
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException revoked) {
        // The interrupt signals the end of the term.
      }
      running.close();
    };
  }

  /** A background component that runs while this process leads. */
  @FunctionalInterface
  interface Component {
    /**
     * Starts the component.
     *
     * @param term the current term
     * @return a handle that stops the component
     * @throws Exception if it cannot start
     */
    AutoCloseable start(Leadership term) throws Exception;
  }
}
