package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Observation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A named leader election. Thread-safe.
 *
 * <p>The store records at most one leader at any revision, and epochs only grow. A leader that is
 * paused or disconnected for longer than its lease TTL may still be working after it has been
 * replaced. Resources must check the epoch to reject such a leader.
 */
public interface Election {
  /** {@return the name of the election} */
  String name();

  /**
   * Campaigns until elected, retrying while the store is unreachable. Candidates are elected in
   * FIFO order. Ending the future in any way, such as with {@code cancel} or {@code orTimeout},
   * withdraws the candidate, and resigns if it was elected concurrently.
   *
   * <p>The future fails with {@link io.holdfast.kv.UnavailableException} if the client is closed,
   * with {@link io.holdfast.kv.InvalidArgumentException} if the bucket is unsuitable, or with
   * {@link io.holdfast.kv.UnauthorisedException} if it is not writable. Dependent stages run on the
   * scheduler's threads and may block.
   *
   * @param value the value to publish while leading, such as an address
   * @return a future with the term
   */
  CompletableFuture<Leadership> campaignAsync(Bytes value);

  /**
   * Calls {@link #campaignAsync} and waits for the result.
   *
   * @param value the value to publish while leading
   * @return the term, which the caller must close
   * @throws InterruptedException if interrupted while waiting; the candidate withdraws in the
   *     background
   */
  Leadership campaign(Bytes value) throws InterruptedException;

  /**
   * Campaigns for a limited time.
   *
   * @param value the value to publish while leading
   * @param longest the maximum time to wait; zero or less tries once
   * @return the term, or empty if not elected in time
   * @throws io.holdfast.kv.UnavailableException if the time expires while the store is unreachable
   * @throws InterruptedException if interrupted while waiting
   */
  Optional<Leadership> campaign(Bytes value, Duration longest) throws InterruptedException;

  /**
   * Campaigns, and campaigns again after each term, until the candidacy is closed. Store errors are
   * retried; see {@link CandidacyState.Hindered}.
   *
   * @param value the value to publish while leading, such as an address
   * @param listener notified on the scheduler's threads when each term starts and ends
   * @return the candidacy, which lasts until it or its client is closed
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   */
  Candidacy startCandidacy(Bytes value, TermListener listener);

  /**
   * Campaigns like {@link #startCandidacy} and runs a task in each term. The task is interrupted
   * when the term ends. Unless leadership was lost, no successor is elected until the task returns.
   *
   * @param value the value to publish while leading, such as an address
   * @param task the leader's work
   * @param policy where the task runs, and what happens when it returns or fails
   * @return the candidacy, which lasts until it or its client is closed
   * @throws io.holdfast.kv.UnavailableException if the client is closed
   */
  Candidacy runWhileLeader(Bytes value, LeaderTask task, RunPolicy policy);

  /**
   * Runs a task in each term, with {@link RunPolicy#DEFAULT}.
   *
   * @param value the value to publish while leading
   * @param task the leader's work
   * @return the candidacy, which lasts until it or its client is closed
   */
  default Candidacy runWhileLeader(Bytes value, LeaderTask task) {
    return runWhileLeader(value, task, RunPolicy.DEFAULT);
  }

  /**
   * Reads the current leader from the store.
   *
   * @return a future with the leader, or empty if there is none
   */
  CompletableFuture<Optional<Leader>> leaderAsync();

  /**
   * Calls {@link #leaderAsync} and waits for the result.
   *
   * @return the leader, or empty if there is none
   * @throws InterruptedException if interrupted while waiting
   */
  default Optional<Leader> leader() throws InterruptedException {
    return Waiting.on(leaderAsync());
  }

  /**
   * Reads the candidates from the store, at one revision. A crashed candidate is listed until its
   * lease expires.
   *
   * @return a future with the leader, if there is one, and then the others in the order in which
   *     they will be elected
   */
  CompletableFuture<List<Candidate>> candidatesAsync();

  /**
   * Calls {@link #candidatesAsync} and waits for the result.
   *
   * @return the leader and then the other candidates
   * @throws InterruptedException if interrupted while waiting
   */
  default List<Candidate> candidates() throws InterruptedException {
    return Waiting.on(candidatesAsync());
  }

  /**
   * Reports the current leader and each change, in epoch order. A slow observer may skip leaders,
   * but always sees the latest.
   *
   * @param observer receives the changes
   * @return a handle that stops the observation
   */
  Observation observe(ElectionObserver observer);
}
