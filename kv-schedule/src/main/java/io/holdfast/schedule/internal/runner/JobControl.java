package io.holdfast.schedule.internal.runner;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Transaction;
import io.holdfast.schedule.internal.model.JobSpec;
import io.holdfast.schedule.internal.model.JobState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads and controls jobs from any process by writing keys that the leader watches. Immutable.
 *
 * @param open opens the bucket, creating it if necessary
 */
public record JobControl(Supplier<CompletionStage<Bucket>> open) {
  /** Reads a job's state. Fails if no leader has registered the job. */
  public CompletableFuture<JobState> state(String job) {
    JobSpec.checkName(job);
    return open.get().thenCompose(bucket -> state(bucket, job)).toCompletableFuture();
  }

  /** Reads the state of every registered job, sorted by name. */
  public CompletableFuture<List<JobState>> states() {
    return open.get()
        .thenCompose(bucket -> bucket.entriesAsync(JobState.ALL))
        .thenApply(found -> JobState.groupByJob(found.items()))
        .toCompletableFuture();
  }

  /** Commits the transaction that {@code change} computes from the state, retrying on conflict. */
  public CompletableFuture<Void> change(
      String job, Function<JobState, Optional<Transaction>> change) {
    JobSpec.checkName(job);
    return open.get().thenCompose(bucket -> change(bucket, job, change)).toCompletableFuture();
  }

  private static CompletionStage<Void> change(
      Bucket bucket, String job, Function<JobState, Optional<Transaction>> change) {
    return state(bucket, job)
        .thenCompose(
            state ->
                change
                    .apply(state)
                    .map(bucket::commitAsync)
                    .orElseGet(() -> CompletableFuture.completedStage(null)))
        .thenCompose(
            result ->
                result instanceof Transaction.Result.Refused
                    ? change(bucket, job, change)
                    : CompletableFuture.completedStage(null));
  }

  private static CompletionStage<JobState> state(Bucket bucket, String job) {
    return bucket
        .entriesAsync(JobState.filter(job))
        .thenApply(
            found -> {
              var state = new JobState(job, found.items());
              if (!state.isKnown()) {
                throw new NotFoundException(
                    "job '"
                        + job
                        + "' is unknown in bucket '"
                        + bucket.name()
                        + "': check the name, or wait until a process that defines it"
                        + " becomes the leader");
              }
              return state;
            });
  }
}
