package io.holdfast.schedule.internal.model;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction;
import io.holdfast.schedule.PendingAttempt;
import io.holdfast.schedule.Run;
import java.time.Instant;
import java.util.Optional;

/** A request to run one tick again, from any process. Immutable. */
public record RetryRequest(Instant tick, Instant now) {
  /**
   * Returns the transaction that stores the request, or nothing if it is stored already. Throws
   * unless the store shows that the tick has failed, was interrupted or was missed.
   *
   * @param state the job, read together with the keys of {@link JobReport#filters}
   */
  public Optional<Transaction> plan(JobState state) {
    RetryQueue queue = state.retries();
    Optional<PendingAttempt> pending = queue.of(tick);
    Optional<Run> last = state.history().of(tick);
    if (last.filter(run -> run.outcome() == Run.Outcome.SUCCEEDED).isPresent()) {
      throw new AlreadyExistsException(
          refusal(state, "it has succeeded; a trigger starts another run"));
    }
    if (last.isPresent() && last.get().equals(state.newest()) && JobReport.isRunning(state)) {
      throw new AlreadyExistsException(refusal(state, "it is running; wait for its result"));
    }
    if (last.isEmpty() && pending.isEmpty() && !wasSkipped(state)) {
      throw new NotFoundException(
          refusal(state, "no stored run shows it as failed or missed; see the job's status"));
    }
    if (!queue.hasRoomFor(tick)) {
      throw new LimitExceededException(
          refusal(state, RetryQueue.CAPACITY + " ticks already wait for an attempt; try later"));
    }
    if (pending.filter(PendingAttempt::requested).isPresent()) {
      return Optional.empty();
    }
    int attempt = pending.map(PendingAttempt::attempt).orElse(last.map(Run::attempt).orElse(0) + 1);
    return Optional.of(state.store(queue.with(new PendingAttempt(tick, attempt, now, true))));
  }

  private boolean wasSkipped(JobState state) {
    Ticks ticks = Ticks.parse(state.name(), state.schedule());
    return ticks != null && state.history().wasSkipped(tick, ticks);
  }

  private String refusal(JobState state, String reason) {
    return "cannot retry the tick of %s of job '%s': %s".formatted(tick, state.name(), reason);
  }
}
